"""Redis and Sentinel accept the logins of the inventory, and no others."""


def test_ping_with_authentication(query, server):
    reply = query(server, server.login, "PING")
    assert reply == ["PONG"], f"{server} answers PING with {reply}"


def test_ping_without_authentication_is_rejected(query, protected_server):
    """A wrong password would leave an entry in the server's ACL LOG."""
    reply = query(protected_server, None, "PING")
    assert reply[0].startswith(("NOAUTH", "NOPERM")), f"{protected_server} answers an anonymous PING with {reply}"


def test_declared_user_can_log_in(query, instance, login):
    query(instance, login, "")


def test_server_has_no_undeclared_users(query, instance):
    names = query(instance, instance.login, "ACL USERS")
    undeclared = [name for name in names if name not in instance.user_names]
    assert not undeclared, f"These ACL users are not in redis_users: {', '.join(undeclared)}"
