"""Decides which certificate authorities (CAs) are trusted, and explains a certificate that is not."""

from __future__ import annotations

import base64
import contextlib
import os
import re
import sys
from pathlib import Path
from typing import Any, List, Mapping, Optional, Tuple, Union

from . import _pasted
from ._errors import ConfigurationError, ConnectionFailed, is_frozen
from ._log import log
from ._network import importing, is_forked, ssl
from ._tls_sessions import TlsSessions

# These variables are set for other programs, often to a company's CA only. So their CAs are trusted in addition to the
# system's.
_SHARED_VARIABLES = ("SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE")
# The usual paths of CA bundles; the last is that of macOS. They are needed because a frozen application looks for the
# CAs only where its build machine had them.
_BUNDLES = (
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem",
    "/etc/ssl/cert.pem",
)
_NAME_IT = "If your organisation has its own CA, name its file in USHER_CACERT."
_CERTIFICATE = re.compile(r"-----BEGIN (?:X509 )?CERTIFICATE-----\s.+?-----END (?:X509 )?CERTIFICATE-----", re.DOTALL)
_MISTAKEN = (
    ("ENCRYPTED PRIVATE KEY-----", "It contains an encrypted private key"),
    ("PRIVATE KEY-----", "It contains a private key"),
    ("CERTIFICATE REQUEST-----", "It contains a certificate request"),
    ("BEGIN PKCS7-----", "It is a PKCS #7 bundle"),
)

# The codes of OpenSSL, Windows and macOS for a certificate that is not valid yet, or has expired.
_DATE_ERRORS = (9, 10, 0x800B0101, -67818, -67819)
# The codes of OpenSSL, Windows and macOS for a certificate of another host name or address.
_NAME_ERRORS = (62, 64, 0x800B010F, -67602)


class Authorities:
    """The trusted CAs. Their files are read on first use, so that a start from a loan does not need them."""

    def __init__(
        self, ca_file: Union[str, os.PathLike[str], None], env: Mapping[str, str], pem: Optional[str] = None
    ) -> None:
        """Trust only `ca_file` or USHER_CACERT if set. Else trust the system's CAs, `pem`, and `_SHARED_VARIABLES`."""
        self._pem = pem
        given = None if ca_file is None else os.fspath(ca_file)
        self._only = _named([("ca_file", given), ("USHER_CACERT", env.get("USHER_CACERT"))])[:1]
        self._added = _named([(name, env.get(name)) for name in _SHARED_VARIABLES])
        self._context: Optional[ssl.SSLContext] = None
        self._spare: Optional[ssl.SSLContext] = None
        self._used: List[str] = []
        self.sessions = TlsSessions()

    def context(self) -> ssl.SSLContext:
        """Return the context for connections; raise `ConfigurationError` if the named file cannot be used."""
        if self._context is None:
            self._context = self._trusting_only(*self._only[0]) if self._only else self._trusting_system()
        return self._context

    def instead_of(self, failed: Optional[ssl.SSLContext]) -> Optional[ssl.SSLContext]:
        """Switch to the other TLS context after `failed` rejected a certificate. Return None if there is no other."""
        if self._spare is None:
            return None
        if self._context is failed:
            self._context, self._spare = self._spare, self._context
        return self._context

    def _trusting_only(self, name: str, path: Path) -> ssl.SSLContext:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        # Python's defaults from 3.13 on, without the strict mode: that requires extensions which certificates of
        # private CAs often lack. Signature, name and dates are still verified.
        if sys.version_info >= (3, 13):
            context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
        _load(context, path, name)
        self._used = [f"only those in {path} ({name})"]
        return context

    def _trusting_system(self) -> ssl.SSLContext:
        context = _asking_system()
        self._used = ["the system's"]
        if context is not None and (self._pem or self._added):
            # Put the added CAs into a separate OpenSSL context, because the verifiers of Windows and macOS have extra
            # rules for private CAs.
            self._spare = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        if context is None:
            context = ssl.create_default_context()
            # The CAs of companies that inspect TLS often lack extensions which the strict mode of 3.13 requires.
            context.verify_flags &= ~ssl.VERIFY_X509_STRICT
            self._used = self._used if _complete_system(context) else []
        if self._pem:
            try:
                # Decode the PEM here, because the product file stores it on one line, which OpenSSL cannot read.
                bodies = re.findall(r"BEGIN CERTIFICATE-----([^-]*)", self._pem)
                (self._spare or context).load_verify_locations(cadata=b"".join(map(base64.b64decode, bodies)))
                self._used.append("that of the product file")
            except (OSError, ValueError, TypeError) as error:
                log.warning("The CA of product_file is ignored: %s", error)
        for name, path in self._added:
            try:
                _load(self._spare or context, path, name)
                self._used.append(f"those in {path} ({name})")
            except ConfigurationError as error:
                log.warning("%s is ignored: %s", name, error.message)
        return context

    def explain(self, target: str, error: ssl.SSLCertVerificationError) -> ConnectionFailed:
        """Return the problem with the certificate of `target`, and how to solve it."""
        why = (error.verify_message or "").rstrip(".")
        message = f"The certificate of {target} is not trusted: {why}. Trusted CAs: {' and '.join(self._used)}."
        remedy = f"Check that {self._only[0][0]} names the CA of the license server." if self._only else _NAME_IT
        if error.verify_code in _DATE_ERRORS:
            message = f"The certificate of {target} is not trusted: {why}."
            remedy = "Check this computer's clock, or ask the server's operator to renew it."
        elif error.verify_code in _NAME_ERRORS:
            message = f"The certificate of {target} is not trusted: {why}."
            remedy = "Check the URL. If it is right, open the network's sign-in page in a browser."
        elif "Authority Key Identifier" in why:
            remedy = (
                "If the certificate is the license cluster's own, name the cluster's CA file in USHER_CACERT; else ask "
                "the operator to renew the certificate."
            )
        elif not self._used and is_frozen():
            message = f"The certificate of {target} cannot be verified: the application finds no CA certificates."
            remedy = "Name a file of CA certificates in USHER_CACERT, or contact the application's vendor."
        elif not self._used:
            message = f"The certificate of {target} cannot be verified: this Python has no CA certificates."
            remedy = (
                "On macOS, run `Install Certificates.command` from Python's folder in Applications; elsewhere run "
                f"`pip install certifi`. {_NAME_IT}"
            )
        failure = ConnectionFailed(message, remedy=remedy, retryable=False)
        failure.reason = "certificate"
        return failure


def _named(settings: List[Tuple[str, Optional[str]]]) -> List[Tuple[str, Path]]:
    """Return the settings that have a value, with absolute paths, because the program may change its directory."""
    found = []
    for name, text in settings:
        if text and _pasted.name(text):
            path = _pasted.path(text)
            with contextlib.suppress(OSError, ValueError):
                path = path.absolute()
            found.append((name, path))
    return found


def _load(context: ssl.SSLContext, path: Path, name: str) -> None:
    """Add the CAs of a file or a directory."""
    try:
        if path.is_dir():
            return context.load_verify_locations(capath=str(path))
        raw = path.read_bytes()
        if raw.startswith(b"0\x82"):
            return context.load_verify_locations(cadata=raw)
        # Python imports a codec on its first use.
        with importing:
            text = _pasted.decode(raw, f"The CA file {path} ({name})")
        certificates = _CERTIFICATE.findall("\n".join(line.strip() for line in text.splitlines()))
        # Let OpenSSL read a file with trust settings itself, because `_CERTIFICATE` does not match those blocks.
        if "BEGIN TRUSTED CERTIFICATE" in text:
            return context.load_verify_locations(cafile=str(path))
        if certificates:
            return context.load_verify_locations(cadata="\n".join(certificates))
    except (OSError, ValueError) as error:
        raise ConfigurationError(f"The CA certificates at {path} ({name}) cannot be read: {error}.") from None
    found = next((what for marker, what in _MISTAKEN if marker in text), "It is empty" if not text.strip() else "")
    raise ConfigurationError(
        f"The CA file {path} ({name}) contains no certificate. {found + '. ' if found else ''}"
        "Name a PEM file with the certificate of the authority (-----BEGIN CERTIFICATE-----)."
    )


def _asking_system() -> Optional[ssl.SSLContext]:
    """Return a context with the verifier of Windows or macOS, which knows the keychain and fetches missing roots."""
    if sys.platform not in ("win32", "darwin") or is_forked():
        return None
    try:
        context: ssl.SSLContext = _truststore().SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    except (ImportError, OSError):
        return None
    return context


def _truststore() -> Any:
    with importing:
        # An import statement, so that tools such as PyInstaller find the package.
        import truststore

    return truststore


def _complete_system(context: ssl.SSLContext) -> bool:
    """Add the system's CAs that Python has not loaded, and return whether there are any.

    Where Python finds none, the usual bundles are used, else that of the package certifi. Windows lists only the
    CAs that it has needed so far, so there certifi is always added.
    """
    paths = ssl.get_default_verify_paths()
    if os.environ.get("SSL_CERT_FILE") and sys.platform != "win32":
        # OpenSSL has read SSL_CERT_FILE instead of its default file, so load the default file too.
        has_file = _load_bundle(context, Path(paths.openssl_cafile))
    else:
        has_file = context.cert_store_stats()["x509_ca"] > 0
    if sys.platform == "win32":
        has_file = _load_bundle(context, _certifi()) or has_file
    # OpenSSL loads the CAs of a directory lazily, so check for their files instead of counting loaded CAs.
    if has_file or (paths.capath is not None and any(Path(paths.capath).glob("*.[0-9]"))):
        return True
    return any(_load_bundle(context, Path(path)) for path in _BUNDLES) or _load_bundle(context, _certifi())


def _load_bundle(context: ssl.SSLContext, path: Optional[Path]) -> bool:
    if path is None:
        return False
    try:
        context.load_verify_locations(cafile=str(path))
    except OSError:
        return False
    return True


def _certifi() -> Optional[Path]:
    with importing:
        try:
            import certifi
        except ImportError:
            return None
        return Path(certifi.where())
