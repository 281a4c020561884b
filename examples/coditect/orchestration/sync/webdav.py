"""One folder on a WebDAV server (RFC 4918). Messages contain neither the address nor any text from the server."""

from __future__ import annotations

import ssl
import time
from collections.abc import Mapping
from pathlib import Path
from typing import NoReturn
from urllib.parse import unquote, urlsplit
from xml.etree import ElementTree

import httpx2

from llm_abstractions import tls
from llm_abstractions.wire import is_loopback

SILENCE_SECONDS = 15.0
ANSWER_SECONDS = 300.0
LARGEST_LISTING_BYTES = 16 * 1024 * 1024

_SIZES = b'<?xml version="1.0" encoding="utf-8"?><propfind xmlns="DAV:"><prop><getcontentlength/></prop></propfind>'
_NOT_WEBDAV = "CODITECT_SYNC_URL is not a WebDAV folder. Copy the WebDAV address from your server's settings."
_SIGN_IN = "The sync server refuses access. Check CODITECT_SYNC_USER and CODITECT_SYNC_PASSWORD."
_NO_FOLDER = "The sync server has no such folder. Create the folder, or correct CODITECT_SYNC_URL."
_ADVICE = {
    401: _SIGN_IN,
    403: _SIGN_IN,
    404: _NO_FOLDER,
    405: _NOT_WEBDAV,
    409: _NO_FOLDER,
    501: _NOT_WEBDAV,
    507: "The sync server is full. Make room there.",
}


class SyncError(Exception):
    """The server cannot be used now; the message says what to do."""


class Folder:
    """A folder below `CODITECT_SYNC_URL`."""

    def __init__(self, environment: Mapping[str, str], name: str) -> None:
        self._parent = _checked(environment["CODITECT_SYNC_URL"])
        # Some servers redirect the address of a folder that does not end with a slash.
        self._url = f"{self._parent}{name}/"
        user, password = environment.get("CODITECT_SYNC_USER", ""), environment.get("CODITECT_SYNC_PASSWORD", "")
        try:
            self._client = httpx2.Client(
                auth=(user, password) if user or password else None,
                # A compressed answer could unpack to any size.
                headers={"accept-encoding": "identity"},
                timeout=SILENCE_SECONDS,
                trust_env=not is_loopback(self._url),
                verify=_own_authority(environment) or tls.context(self._url),
            )
        except (ValueError, OSError, ImportError, httpx2.InvalidURL):
            raise SyncError("No connection can be set up. Check HTTPS_PROXY and SSL_CERT_FILE.") from None

    def close(self) -> None:
        """Close the connections."""
        self._client.close()

    def files(self) -> dict[str, int | None] | None:
        """The names, with their sizes if the server reports them; None if the folder does not exist."""
        headers = {"depth": "1", "content-type": "application/xml"}
        status, body = self._call("PROPFIND", self._url, _SIZES, headers, LARGEST_LISTING_BYTES)
        if status == 404:
            return None
        _require_success(status)
        return listed(body)

    def create(self) -> None:
        """Create the folder, and its parent if that is missing."""
        status, _ = self._call("MKCOL", self._url)
        if status in (404, 409):
            self._call("MKCOL", self._parent)
            status, _ = self._call("MKCOL", self._url)
        # It exists by now, or another computer is creating it.
        if status not in (405, 423):
            _require_success(status)

    def get(self, name: str, size: int) -> bytes | None:
        """A file of at most this size; None if it has been deleted."""
        status, body = self._call("GET", self._url + name, largest=size)
        if status == 404:
            return None
        _require_success(status)
        return body

    def put(self, name: str, content: bytes) -> bool:
        """Write a file; False if it is too large for the server."""
        status, _ = self._call("PUT", self._url + name, content, {"content-type": "application/jsonl"})
        if status != 413:
            _require_success(status)
        return status != 413

    def delete(self, name: str) -> None:
        """Delete a file if the server allows it."""
        self._call("DELETE", self._url + name)

    def _call(
        self, method: str, url: str, content: bytes = b"", headers: Mapping[str, str] | None = None, largest: int = 0
    ) -> tuple[int, bytes]:
        ends, body = time.monotonic() + ANSWER_SECONDS, bytearray()
        try:
            with self._client.stream(method, url, content=content, headers=headers) as answer:
                for piece in answer.iter_raw() if largest and answer.is_success else ():
                    body += piece
                    if len(body) > largest:
                        raise SyncError("The sync server's answer is too large. Delete old files in its folder.")
                    if time.monotonic() > ends:
                        raise SyncError("The sync server is too slow. Try /sync with a faster connection.")
                return answer.status_code, bytes(body)
        except (httpx2.HTTPError, httpx2.InvalidURL, UnicodeError) as error:
            if fault := tls.certificate_fault(error, "Set CODITECT_SYNC_CACERT to the file of its CA."):
                raise SyncError(f"The sync server's certificate {fault}") from None
            raise SyncError("The sync server cannot be reached. Check the network and CODITECT_SYNC_URL.") from None


class _Tree(ElementTree.TreeBuilder):
    def doctype(self, *_: object) -> NoReturn:
        """Refuse a document type: its entities could expand to any size."""
        raise ElementTree.ParseError


def listed(body: bytes) -> dict[str, int | None]:
    """The names and sizes in an answer to PROPFIND. Each `href` can be a path or a whole address."""
    try:
        root = ElementTree.fromstring(body, ElementTree.XMLParser(target=_Tree()))  # noqa: S314 - see _Tree
    except (ElementTree.ParseError, ValueError, LookupError):
        raise SyncError(_NOT_WEBDAV) from None
    if root.tag != "{DAV:}multistatus":
        raise SyncError(_NOT_WEBDAV)
    files: dict[str, int | None] = {}
    for response in root.iterfind("{DAV:}response"):
        name = unquote(response.findtext("{DAV:}href", "").strip().rpartition("/")[2])
        size = response.findtext(".//{DAV:}getcontentlength", "").strip()
        files[name] = int(size) if size.isdecimal() and len(size) < 20 else None
    return files


def _require_success(status: int) -> None:
    if 300 <= status < 400:
        raise SyncError("The sync server redirects to another address. Set CODITECT_SYNC_URL to that one.")
    if not 200 <= status < 300:
        raise SyncError(_ADVICE.get(status, f"The sync server answered {status}. If that continues, check its log."))


def _own_authority(environment: Mapping[str, str]) -> ssl.SSLContext | None:
    """Trust for the sync server alone. `SSL_CERT_FILE` would also replace the certificates for the model providers."""
    if not (file := environment.get("CODITECT_SYNC_CACERT")):
        return None
    try:
        return ssl.create_default_context(cafile=Path(file).expanduser())
    except (OSError, RuntimeError):
        raise SyncError("CODITECT_SYNC_CACERT is not a file with certificates in PEM format. Correct it.") from None


def _checked(url: str) -> str:
    if "@" in url.partition("//")[2].partition("/")[0] or "?" in url or "#" in url:
        raise SyncError(
            "CODITECT_SYNC_URL must not contain credentials or a query. "
            "Put them into CODITECT_SYNC_USER and CODITECT_SYNC_PASSWORD."
        )
    try:
        scheme = urlsplit(url).scheme
    except ValueError:
        scheme = ""
    if scheme != "https" and not (scheme == "http" and is_loopback(url)):
        raise SyncError("Sessions contain your code, so CODITECT_SYNC_URL must begin with https://.")
    return f"{url.strip().rstrip('/')}/"
