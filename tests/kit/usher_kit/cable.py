"""A connection to a node that can be cut."""

from __future__ import annotations

import socket
import threading
from urllib.parse import urlsplit


class Cable:
    """A TCP proxy in front of one node. While it is cut, it closes every connection and accepts no new ones."""

    def __init__(self, url: str) -> None:
        target = urlsplit(url)
        self._target = (target.hostname or "127.0.0.1", target.port or 80)
        self._listener = socket.create_server(("127.0.0.1", 0))
        self._open: set[socket.socket] = set()
        self._cut = self._is_silent = False
        self._ignored: set[socket.socket] = set()
        self.accepted = 0
        self._guard = threading.Lock()
        self.url = f"http://127.0.0.1:{self._listener.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()

    @property
    def connections(self) -> int:
        """The number of open connections."""
        return len(self._open) // 2

    @property
    def ignored(self) -> int:
        """The number of connections that have sent something into the silence."""
        return len(self._ignored)

    def silence(self) -> None:
        """Accepts connections and keeps them open, but passes nothing on, as if the node were frozen."""
        with self._guard:
            self._cut, self._is_silent = False, True

    def cut(self) -> None:
        with self._guard:
            self._cut = True
            for end in self._open:
                end.close()
            self._open.clear()

    def mend(self) -> None:
        with self._guard:
            self._cut = False

    def _accept(self) -> None:
        while True:
            client, _ = self._listener.accept()
            self.accepted += 1
            try:
                server = socket.create_connection(self._target)
            except OSError:
                client.close()
                continue
            with self._guard:
                if self._cut:
                    client.close()
                    server.close()
                    continue
                self._open |= {client, server}
            for source, sink in ((client, server), (server, client)):
                threading.Thread(target=self._copy, args=(source, sink), daemon=True).start()

    def _copy(self, source: socket.socket, sink: socket.socket) -> None:
        try:
            while data := source.recv(65536):
                if self._is_silent:
                    self._ignored.add(source)
                else:
                    sink.sendall(data)
        except OSError:
            pass
        for end in (source, sink):
            end.close()
        with self._guard:
            self._open -= {source, sink}
