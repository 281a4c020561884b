"""Stripe's form encoding, and its errors."""

import re
from typing import Any
from urllib.parse import parse_qsl

Json = dict[str, Any]


class Refused(Exception):
    """An error answer of the API."""

    def __init__(self, message: str, status: int = 400, **members: str) -> None:
        super().__init__(message)
        self.status = status
        self.body: Json = {"error": {"type": "invalid_request_error", "message": message, **members}}


class Form(dict[str, str]):
    """Parameters by dotted name: `items[0][price]` is `items.0.price`, and the second `types[]` is `types.1`."""

    @classmethod
    def parse(cls, text: str) -> "Form":
        form = cls()
        for name, value in parse_qsl(text, keep_blank_values=True):
            name = name.replace("[", ".").replace("]", "")
            form[f"{name}{len(form.below(name[:-1]))}" if name.endswith(".") else name] = value
        return form

    def __missing__(self, name: str) -> str:
        raise Refused(f"Missing required param: {name}.", code="parameter_missing", param=name)

    def allow(self, names: list[str]) -> None:
        """Refuses all other parameters. In a name, `*` stands for an index or a key."""
        known = re.compile("|".join(re.escape(name).replace(r"\*", "[^.]+") for name in names))
        for name in self:
            if not known.fullmatch(name):
                raise Refused(f"Received unknown parameter: {name}", code="parameter_unknown", param=name)

    def below(self, name: str) -> "Form":
        return Form({key[len(name) + 1 :]: value for key, value in self.items() if key.startswith(f"{name}.")})

    def number(self, name: str, default: int | None = None) -> int:
        if name not in self and default is not None:
            return default
        if not self[name].isdigit():
            raise Refused(f"Invalid integer: {self[name]}", code="parameter_invalid_integer", param=name)
        return int(self[name])

    def choice(self, name: str, *choices: str) -> str:
        """One of the choices; the first is the default."""
        value = self.get(name, choices[0])
        if value not in choices:
            raise Refused(f"Invalid {name}: must be one of {', '.join(choices)}", param=name)
        return value

    def flag(self, name: str) -> bool:
        return self.choice(name, "false", "true") == "true"
