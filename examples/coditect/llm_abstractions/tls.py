"""Which certificates a connection trusts, and why one was refused."""

from __future__ import annotations

import ssl

import httpx2

# OpenSSL's results of a verification.
_WRONG_TIME = (9, 10)
_WRONG_NAME = (62, 64)


def context(url: str) -> ssl.SSLContext:
    """The system's certificates, or those of `SSL_CERT_FILE`. A client that ignores proxies would ignore that too."""
    # Reading the certificates takes a tenth of a second, which plain HTTP does not need.
    return ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT) if url.startswith("http://") else httpx2.create_ssl_context()


def certificate_fault(error: BaseException | None, to_trust: str) -> str:
    """What follows "The certificate" in a message; empty if the error has another cause."""
    while error is not None and not isinstance(error, ssl.SSLCertVerificationError):
        error = error.__cause__ or error.__context__
    if error is None:
        return ""
    code = getattr(error, "verify_code", None)
    if code in _WRONG_NAME:
        return "is for another name. Use the name in the certificate in the server's address."
    if code in _WRONG_TIME:
        return "has expired or is not valid yet. Check this computer's clock, or renew the certificate."
    return f"is not trusted. {to_trust}"
