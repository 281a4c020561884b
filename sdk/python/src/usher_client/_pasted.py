"""Reads text that people paste, type or save in a file.

Every license key, token, address, name, path and file passes through here, so a value means the same wherever it
comes from. Unambiguous text is accepted; for all other text the error names the cause. The rules and their test
vectors, which every implementation shares, are in `tests/vectors/`.
"""

from __future__ import annotations

import codecs
import hashlib
import re
import unicodedata
from pathlib import Path
from typing import List, NoReturn, Optional, Union

from ._errors import ConfigurationError, misread, mistyped_key

# The server's limits (docs/reference/api.md). Checking them here reports the error where the mistake was made.
KEY_CHARACTERS_MAX = 2048
TOKEN_BYTES_MAX = 16 * 1024
FILE_BYTES_MAX = 1024 * 1024

_INVISIBLE = "\u00ad\u034f\u061c\u180e\ufeff" + "".join(
    chr(code)
    for first, last in ((0x200B, 0x200F), (0x202A, 0x202E), (0x2060, 0x2064), (0x2066, 0x206F))
    for code in range(first, last + 1)
)
_BREAKS = "\t\n\x0b\x0c\r\x85\u2028\u2029"
_SPACES = " \u00a0\u1680\u202f\u205f\u3000" + "".join(map(chr, range(0x2000, 0x200B)))
_DASHES = "\u2010\u2011\u2012\u2013\u2014\u2015\u2212\ufe58\ufe63"
_QUOTES = "\"'`\u2018\u2019\u201a\u201b\u201c\u201d\u201e\u201f\u00ab\u00bb\u2039\u203a"
_DOUBLE_QUOTES = "\u201c\u201d\u201e\u201f\u00ab\u00bb"

_WRITTEN_BY_PROGRAMS = str.maketrans(
    {
        **dict.fromkeys(_INVISIBLE, None),
        **dict.fromkeys(_BREAKS, None),
        **dict.fromkeys(_SPACES, " "),
        **dict.fromkeys(_DASHES, "-"),
        # Input methods for Chinese and Japanese type wide forms of the ASCII characters.
        **{chr(code): chr(code - 0xFEE0) for code in range(0xFF01, 0xFF5F)},
    }
)
_DOCUMENT = str.maketrans(
    {**dict.fromkeys(_INVISIBLE, None), **dict.fromkeys(_SPACES, " "), **dict.fromkeys(_DOUBLE_QUOTES, '"')}
)
_ASSIGNMENT = re.compile(r"\s*(?:export\s+|set\s+|\$env:)?(?:USHER|CODITECT)_[A-Z_]+\s*=", re.IGNORECASE)
_BEARER = re.compile(r"(?:Authorization\s*:\s*)?Bearer\s+", re.IGNORECASE)
_SCHEME = re.compile(r"(https?)\s*:\s*[/\\]*", re.IGNORECASE)
_NEXT_ADDRESS = re.compile(r"[\s,;]+(?=[\"'<]?https?\s*:)", re.IGNORECASE)
_FENCE = re.compile(r"\A```\w*\s(.*)\s```\Z", re.DOTALL)
_API_PATH = re.compile(r"(^|/)api/v1(/.*)?$", re.DOTALL)

_BASE32 = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
_LOOKALIKES = str.maketrans("OIL", "011")
_KEY_BODY = 30


def refuse(reason: str, message: str) -> NoReturn:
    """Raise `ConfigurationError`. `reason` is a stable identifier of the mistake."""
    raise misread(reason, message)


# Files.


def read_file(path: Path, what: str) -> str:
    """Return a file's text, in whichever encoding an editor saved it. `what` names the file in errors."""
    try:
        with path.open("rb") as file:
            raw = file.read(FILE_BYTES_MAX + 1)
    except (OSError, ValueError) as error:
        why = error.strerror if isinstance(error, OSError) else error
        raise misread("unreadable", f"{what}: {str(path)!r} cannot be read: {why}.") from error
    if len(raw) > FILE_BYTES_MAX:
        refuse("too_long", f"{what}: {str(path)!r} is larger than {FILE_BYTES_MAX} bytes. Is it the right file?")
    return decode(raw, f"{what}: {str(path)!r}")


def decode(raw: bytes, what: str) -> str:
    """Decode a file's bytes by their byte order mark, else as UTF-8."""
    encoding = "utf-16" if raw.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)) else "utf-8-sig"
    try:
        text = raw.decode(encoding)
    except UnicodeDecodeError:
        if not raw.startswith((codecs.BOM_UTF8, codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
            refuse("not_utf8", f"{what} is not saved as UTF-8. Open it in an editor and save it as UTF-8.")
        refuse("damaged", f"{what} is not valid in the encoding that its byte order mark names. Save it as UTF-8.")
    if "\0" in text:
        refuse(
            "binary", f"{what} is not a text file, or is UTF-32, or UTF-16 without a byte order mark. Save it as UTF-8."
        )
    return text


# Values of one line.


def license_key(text: str, what: str) -> str:
    """Return the normal form of a license key. File names and hashes are derived from this form.

    usher's own keys end in check digits, so they are recognised regardless of case, spaces and dashes. Any other
    text is treated as a key that the vendor imported from another system, and its letters stay as they are.
    """
    text = _value(text)
    own = _own_key(text)
    if own is not None:
        return own
    try:
        return _checked(_unquoted(text), what, "license key", KEY_CHARACTERS_MAX)
    except ConfigurationError as error:
        raise mistyped_key(error) from None


def is_own_key(key: str) -> bool:
    """Return whether a normalized key is one of usher's own keys, with valid check digits."""
    return _own_key(key) is not None


def is_mistyped_key(key: str) -> bool:
    """Return whether a normalized key has the shape of usher's own keys, but wrong check digits."""
    groups = key.split("-")[1:]
    return len(groups) == 6 and abs(len("".join(groups)) - _KEY_BODY) <= 2 and not is_own_key(key)


def _own_key(text: str) -> Optional[str]:
    letters = re.sub(r"[ -]|^[^A-Za-z0-9]+|[^A-Za-z0-9]+$", "", text).upper()
    prefix, body = letters[:-_KEY_BODY], letters[-_KEY_BODY:].translate(_LOOKALIKES)
    if not re.fullmatch(r"[A-Z0-9]{1,16}", prefix) or any(letter not in _BASE32 for letter in body):
        return None
    number = 0
    for letter in body:
        number = number << 5 | _BASE32.index(letter)
    # The key's body is 128 random bits, followed by the first 22 bits of the SHA-256 of the prefix and those bits.
    random = (number >> 22).to_bytes(16, "big")
    digest = hashlib.sha256(prefix.encode("ascii") + random).digest()
    if number & 0x3FFFFF != int.from_bytes(digest[:3], "big") >> 2:
        return None
    return "-".join([prefix, *(body[at : at + 5] for at in range(0, _KEY_BODY, 5))])


def token(text: str, what: str) -> str:
    """Return a token (JWT) without what surrounds it: white space, line breaks, quotes, `Bearer`."""
    if "\u2014" in text:
        # Editors turn either one or two hyphens into a long dash, so the original token cannot be restored.
        refuse("long_dash", f"{what} contains a long dash (U+2014) that an editor put in. Copy the token again.")
    value = _BEARER.sub("", _unquoted(_value(text)), count=1)
    if value.startswith("{"):
        refuse("json", f"{what} is a JSON document. Give the token alone: the text that begins with eyJ.")
    return _checked(_unquoted(value.replace(" ", "")), what, "token", TOKEN_BYTES_MAX)


def addresses(text: Union[str, List[str]]) -> List[str]:
    """Split a list of server addresses at commas, semicolons, spaces and line breaks, and tidy each address."""
    texts = [text] if isinstance(text, str) else text
    found = [
        address(part)
        for one in texts
        for piece in _NEXT_ADDRESS.split(_ASSIGNMENT.sub("", one, count=1))
        for part in piece.split(",")
    ]
    return [one for one in found if one]


def address(text: str) -> str:
    """Normalize one address without validating it."""
    # No address begins or ends with one of these.
    text = _value(text).strip(_QUOTES + "<>;, ")
    scheme = _SCHEME.match(text)
    if scheme is None:
        return text
    host, slash, path = text[scheme.end() :].replace("\\", "/").partition("/")
    # Users paste the URL of an API call. Keep the part before `api/v1`, which is the base path of a proxy.
    return f"{scheme.group(1).lower()}://{host}{slash}{_API_PATH.sub('', path)}"


def name(text: str) -> str:
    """Return a chosen name without the white space and the quotes around it."""
    return _unquoted(text.strip(_INVISIBLE + _BREAKS + _SPACES))


def path(text: str) -> Path:
    """Return a file's path as a shell would read it: without quotes around it, and with `~` for the home directory."""
    literal = Path(text)
    try:
        if literal.exists():
            return literal
    except (OSError, ValueError):
        return literal
    tidy = name(_ASSIGNMENT.sub("", text, count=1))
    try:
        return Path(tidy).expanduser() if tidy else literal
    except RuntimeError:
        return Path(tidy)


def document(text: str) -> str:
    """Return a JSON document without what editors and shells add: quotes around it, curly quotes, odd spaces."""
    tidy = _FENCE.sub(r"\1", text.translate(_DOCUMENT).strip())
    if tidy[:1] in _QUOTES and tidy[-1:] == tidy[:1]:
        tidy = tidy[1:-1].strip()
    return tidy.replace('\\"', '"') if tidy.startswith('{\\"') else tidy


def _value(text: str) -> str:
    """Return the text as one line, with typographic characters replaced and without a leading `USHER_…=`."""
    return _ASSIGNMENT.sub("", text, count=1).translate(_WRITTEN_BY_PROGRAMS).strip()


def _unquoted(text: str) -> str:
    """Remove surrounding quotes, which `docker run --env-file` leaves in, and trailing commas."""
    while True:
        tidy = text.strip().rstrip(",")
        if len(tidy) >= 2 and tidy[0] in _QUOTES and tidy[-1] in _QUOTES:
            tidy = tidy[1:-1]
        if tidy == text:
            return text
        text = tidy


def _checked(text: str, what: str, kind: str, longest: int) -> str:
    """Return a text of ASCII characters that is neither empty nor too long."""
    if not text:
        refuse("empty", f"{what} is empty.")
    for character in text:
        if not "\x20" <= character <= "\x7e":
            shown = f"U+{ord(character):04X}"
            named = unicodedata.name(character, "")
            refuse("character", f"{what} contains {f'{named} ({shown})' if named else shown}. Copy the {kind} again.")
    if len(text) > longest:
        refuse("too_long", f"{what} has {len(text)} characters; a {kind} has at most {longest}.")
    return text
