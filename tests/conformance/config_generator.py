"""Generate random `redis_config` mappings: valid ones, and ones with a single common mistake.

The output depends only on the schema and the seed. Host-dependent values, such as paths, ports and locales, are limited
to those that work on every host.
"""

import pathlib
import random
import string

import yaml

FAULTS = yaml.safe_load((pathlib.Path(__file__).parent / "faults.yml").read_text())
SPECIAL_STRINGS = [
    "a b",
    'quo"te',
    "it's",
    "back\\slash",
    "#hash",
    "ünï ☃",
    '"',
    "'",
    "\\",
    "\\x41",
    '\\"',
    "tab\there",
    "$(id)",
    "%s",
    "{x}",
    "a  b",
    " lead",
    "trail ",
    "yes",
    "0",
    "-1",
    "~",
    "!",
    "a,b",
    "[]",
    "\x01",
    "`",
    "a\\",
    "x" * 300,
    "é" * 40,
]
WORD = string.ascii_lowercase + string.digits
PATHS = {
    "dir": ["/WORKDIR"],
    "include": ["/WORKDIR/more.conf"],
    "aclfile": ["/WORKDIR/users.acl", ""],
    "unixsocket": ["/WORKDIR/s.sock", ""],
    "pidfile": ["/WORKDIR/p.pid", ""],
    "logfile": ["/WORKDIR/r.log", ""],
}
SIZES = ["b", "k", "kb", "m", "mb", "g", "gb", "KB", "Mb", "GB", ""]
RENAMES = ['FLUSHALL ""', "flushdb ''", "DEBUG dbg", "KEYS keys-secret"]
# Valid values of the string-like types. @ is replaced by a random word.
GOOD = {
    "string": ["@", "", "a b"],
    "filename": ["@", "@.x", "a b"],
    "hostname": ["@", "a.b-c", ""],
    "locale": ["", "C", "POSIX"],
    "nodename": ["@", "node 1", ""],
    "ipv4": ["", "10.0.0.1"],
    "ipv6": ["", "::1"],
    "template": ["{title}x", "redis {port}", "{{x", "{title} {listen-addr} {server-mode}", "{config-file} {port}"],
    "addresses": [
        "127.0.0.1",
        ["127.0.0.1"],
        "127.0.0.1 -::1",
        ["127.0.0.1", "-::1"],
        "* -::*",
        "-10.99.0.1 127.0.0.1",
    ],
    "percents": ["", "50", "50 99.9", [1, 99.99], "0 100"],
    "numbers": ["0 200 800", [-2000, 0, 2000]],
    "endpoint": ["127.0.0.1 1", ["localhost", 7777]],
    "module": [[]],
    "save": [[], "", "900 1", "900 1 300 10", ["900 1", "300 10"], [[60, 0]]],
    "output_limits": ["normal 0 0 0", ["replica 256mb 64mb 60", "pubsub 32mb 8mb 60"], "slave 1gb 0 0 normal 1 1 1"],
    "flags": ["default", "save", "nosave now", ["save", "force"], "NOW"],
}


class Generator:
    """Generates configurations for one server version. `known` is the part of the schema that this version supports."""

    def __init__(self, schema: dict, known: dict, seed: int):
        self.schema, self.known, self.random = schema, known, random.Random(seed)

    def candidates(self, count: int) -> list[dict]:
        """Return `count` configurations, alternately faulty and valid."""
        return [self.valid() if number % 2 else self.faulty() for number in range(count)]

    def valid(self) -> dict:
        """Return a few directives with valid values."""
        names = self.random.sample(sorted(self.known), self.random.choice([1, 2, 3, 5, 8, 20]))
        return {name: self.value(name) for name in names}

    def faulty(self) -> dict:
        """Return a valid configuration with one fault added."""
        config = self.valid()
        name = self.random.choice(sorted(config))
        faults = [
            self.typo,
            self.unsupported_directive,
            self.wrong_case,
            self.bad_unit,
            self.duplicate,
            self.null,
            self.obsolete,
        ]
        more = [
            self.boundary,
            self.wrong_type,
            self.wrong_arity,
            self.wrong_arity,
            self.special_characters,
            self.conflict,
        ]
        self.random.choice(faults + more * 2)(config, name)
        return config

    def value(self, name: str) -> object:
        """Return a value that the schema allows for this directive."""
        spec, pick = self.known[name], self.random.choice
        kind = spec.type
        if kind == "bool":
            return pick([True, False, "yes", "no", "YES"])
        if kind in ("int", "long", "octal", "memory", "memory_or_percent"):
            return self._number(name)
        if kind in ("enum", "words"):
            words = spec.values
            subset = self.random.sample(words, self.random.randint(0, len(words)))
            return pick(words) if kind == "enum" else " ".join(subset)
        if kind == "events":
            return "".join(self.random.sample(spec.values, self.random.randint(0, 6)))
        if kind == "path":
            return pick(PATHS.get(name, ["", "/WORKDIR/file"]))
        if kind == "rename":
            return pick([[], self.random.sample(RENAMES, 2), pick(RENAMES)])
        if kind == "user":
            return [self.user(FAULTS["good_rules"]) for _ in range(pick([1, 2]))]
        if kind == "string" and name != "cluster-config-file" and self.random.random() < 0.3:
            return pick(SPECIAL_STRINGS)
        value = pick(GOOD[kind])
        return value.replace("@", "".join(self.random.choices(WORD, k=8))) if isinstance(value, str) else value

    def _number(self, name: str) -> object:
        """Return a valid value of a directive that takes a number or a size."""
        spec, pick = self.known[name], self.random.choice
        kind, low, high = spec.type, spec.min, spec.max
        if kind in ("int", "long"):
            if name in ("port", "tls-port"):
                return 0 if name == "tls-port" else self.random.randint(20000, 32000)
            if name == "databases":
                return self.random.randint(1, 200)
            top = high or (2**31 - 1 if kind == "int" else 2**63 - 1)
            number = pick([low, top, self.random.randint(low, top), self.random.randint(low, min(top, low + 1000))])
            return pick([number, str(number)])
        if kind == "octal":
            return pick(["700", "0770", "777", "0", 600])
        if kind == "memory_or_percent" and self.random.random() < 0.4:
            return pick(["0%", "5%", "100%"])
        units = ("mb", "GB", "m", "g") if low > 1000 else SIZES
        number = self.random.randint(max(low, 1), 2**40)
        return pick([f"{self.random.randint(2, 2000)}{pick(units)}", max(low, 64), number])

    def user(self, rules: list[str]) -> str:
        """Return a `user` line with a random subset of `rules`."""
        name = "".join(self.random.choices(WORD, k=6))
        return " ".join([name, *self.random.sample(rules, self.random.randint(0, 5))])

    def typo(self, config: dict, name: str) -> None:
        """Misspell the directive's name."""
        at = self.random.randrange(len(name))
        other = self.random.choice(
            [name[:at] + name[at + 1 :], name[:at] + "x" + name[at:], name[:at] + name[at:][::-1], name + "s", "", "zz"]
        )
        config[other.replace("\n", "")] = config.pop(name)

    def unsupported_directive(self, config: dict, name: str) -> None:
        """Add a directive of another Redis version."""
        others = sorted(set(self.schema) - set(self.known))
        other = self.random.choice(others)
        line = self.schema[self.schema[other].alias or other]
        config[other] = line.default if isinstance(line.default, str) else "no"

    def wrong_case(self, config: dict, name: str) -> None:
        """Change the name to upper case, title case or underscores."""
        config[self.random.choice([name.upper(), name.replace("-", "_"), name.title()])] = config.pop(name)

    def boundary(self, config: dict, name: str) -> None:
        """Set a number at, just beyond or far beyond its limit."""
        numbers = [
            one
            for one, spec in self.known.items()
            if spec.type in ("int", "long", "memory", "memory_or_percent", "octal", "numbers")
        ]
        name = self.random.choice(numbers)
        spec = self.known[name]
        low, high = spec.min, spec.max or 2**31 - 1
        edge = self.random.choice(
            [low - 1, low, high, high + 1, -1, 2**63 - 1, 2**63, 2**64, 10**25, -(2**31), 777, 778]
        )
        if name not in ("port", "tls-port", "cluster-port") or edge > 65535 or edge < 0:
            config[name] = self.random.choice([edge, str(edge), f"{edge}%"])

    def wrong_type(self, config: dict, name: str) -> None:
        """Set a value of the wrong type."""
        config[name] = self.random.choice(FAULTS["kinds"])

    def pick_directive(self, *types: str) -> str:
        """Return a random directive of one of these types."""
        return self.random.choice([name for name, spec in self.known.items() if spec.type in types])

    def bad_unit(self, config: dict, name: str) -> None:
        """Set a size with a doubtful unit."""
        config[self.pick_directive("memory", "memory_or_percent", "int", "output_limits")] = self.random.choice(
            FAULTS["units"]
        )

    def wrong_arity(self, config: dict, name: str) -> None:
        """Set too many or too few arguments."""
        name = self.pick_directive(*FAULTS["arity"])
        config[name] = self.random.choice(FAULTS["arity"][self.known[name].type])

    def special_characters(self, config: dict, name: str) -> None:
        """Set a string that requires careful quoting."""
        name = self.pick_directive("string", "filename", "hostname", "nodename", "events", "words", "template", "enum")
        if name != "cluster-config-file":
            config[name] = self.random.choice(
                [*SPECIAL_STRINGS, "two\nlines", "nul\0", "a/b", "a\\b", "../x", "{title}", "requirepass x\nport 1"]
            )

    def duplicate(self, config: dict, name: str) -> None:
        """Set a list instead of a single value, or set both a directive and its alias."""
        aliases = [one for one in self.known if self.schema[one].alias]
        if self.random.random() < 0.5:
            config[name] = [self.value(name), self.value(name)]
        else:
            alias = self.random.choice(aliases)
            config[alias] = self.value(alias)
            if self.schema[alias].alias in self.known:
                config[self.schema[alias].alias] = self.value(alias)

    def null(self, config: dict, name: str) -> None:
        """Set the directive to null, which removes it."""
        config[name] = None

    def conflict(self, config: dict, name: str) -> None:
        """Add directives that are valid alone but may conflict."""
        port = self.random.randint(20000, 32000)
        combination = self.random.choice(FAULTS["together"])
        config.update({key: port if value == "PORT" else value for key, value in combination.items()})

    def obsolete(self, config: dict, name: str) -> None:
        """Add an obsolete or test-only directive."""
        config[self.random.choice(FAULTS["dead"])] = self.random.choice([True, 5])
