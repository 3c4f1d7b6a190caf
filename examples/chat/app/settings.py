"""Application settings. The only source is the `.env` file that playbooks/app_env.yml writes."""

from pathlib import Path

from pydantic import Field, SecretStr
from pydantic_settings import BaseSettings, SettingsConfigDict


class Settings(BaseSettings):
    """See docs/applications/app-env.md for the keys. Secrets are hidden in repr() and in validation errors."""

    model_config = SettingsConfigDict(env_file=".env", extra="ignore", hide_input_in_errors=True)
    database_url: SecretStr
    session_key: SecretStr = Field(min_length=16)
    cache_enabled: bool = True
    cache_policy: Path | None = None
    redis_url: SecretStr = SecretStr("")
    redis_username: str | None = None
    redis_password: SecretStr = SecretStr("")
    redis_sentinels: str = ""
    redis_sentinel_master: str = ""
    redis_sentinel_password: SecretStr = SecretStr("")
    redis_cluster_nodes: str = ""
    redis_tls_ca: str = ""
    redis_tls_cert: str | None = None
    redis_tls_key: str | None = None
    redis_max_connections: int = Field(20, ge=1)
    redis_retry_on_timeout: bool = True

    @classmethod
    def settings_customise_sources(cls, settings_cls, init_settings, env_settings, dotenv_settings, **_others):
        return (dotenv_settings,)


def parse_endpoints(text):
    """Parse `192.0.2.1:6379,[2001:db8::1]:6379` into [(address, port)]."""
    pairs = [each.rsplit(":", 1) for each in text.split(",")]
    return [(address.strip("[]"), int(port)) for address, port in pairs]
