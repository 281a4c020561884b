"""Keeps a TLS session for each server. Resuming it saves both sides the certificate's signature and its check."""

from __future__ import annotations

import socket
from typing import Dict, Optional, Tuple
from weakref import WeakSet

from ._address import Server
from ._network import ssl


class TlsSessions:
    """The sessions of one seat. Safe from any thread."""

    def __init__(self) -> None:
        # A session belongs to the context that has verified its certificate.
        self._kept: Dict[Tuple[ssl.SSLContext, str, int], Optional[ssl.SSLSession]] = {}
        self._read: WeakSet[socket.socket] = WeakSet()

    def wrap(self, context: ssl.SSLContext, sock: socket.socket, server: Server) -> ssl.SSLSocket:
        """Make the handshake. It is a full one if the server does not accept the session."""
        session = self._kept.get((context, server.host, server.port))
        return context.wrap_socket(sock, server_hostname=server.host, session=session)

    def keep(self, sock: socket.socket, server: Server) -> None:
        """Keep the session of a new connection. Its ticket has arrived once the answer begins.

        A ticket is used until it expires, because Python before 3.12.6 leaks memory each time that one is read. A
        context of truststore never matches `sock.context`, so the system checks the certificate at each handshake.
        """
        if isinstance(sock, ssl.SSLSocket) and not sock.session_reused and sock not in self._read:
            self._read.add(sock)
            self._kept[sock.context, server.host, server.port] = sock.session
