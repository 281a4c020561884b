"""Nodes with public names, each on port 443 of a separate loopback address."""

from __future__ import annotations

import contextlib
import http.client
import json
import socket
import ssl
from collections.abc import Iterator
from pathlib import Path

from usher_kit import Addresses, Json, Node, try_command, until
from usher_kit.addresses import reserve_host
from usher_kit.authority import Authority

NAME = "license.example.com"


class Server(Node):
    def __init__(self, usher: Path, home: Path, authority: Authority) -> None:
        self.host, self.authority = reserve_host(), authority
        super().__init__(usher, home, Addresses.on(self.host))
        self.set(node__name=self.name, acme__listen=f"{self.host}:443", acme__directory=authority.directory)
        self.set(acme__ca_file=authority.ca_file)

    def ask_for(self, *names: str) -> None:
        self.set(acme__names=",".join(names), acme__accept_terms="yes")

    def view(self) -> Json:
        return dict(self.client(self.environment["USHER_TOKEN"]).must("GET", "/cluster"))

    def standing(self, name: str = NAME) -> Json:
        return dict(next(one for one in self.view()["public_certificates"] if one["name"] == name))

    def said(self, *arguments: str) -> str:
        done = try_command(self.usher, *arguments, variables=self.environment)
        return " ".join((done.stdout + done.stderr).split())

    def connect(self, name: str = NAME, ca_file: Path | None = None, port: int = 443) -> ssl.SSLSocket:
        context = ssl.create_default_context(cafile=ca_file or self.authority.root_file)
        with socket.create_connection((self.host, port), timeout=20) as plain:
            return context.wrap_socket(plain, server_hostname=name)

    def serial(self, name: str = NAME) -> str:
        """The serial number of the public certificate. Waits until a browser would accept the certificate."""
        with until(lambda: self.connect(name), f"{self.name} shows {name}", despite=(OSError,)) as secured:
            return str((secured.getpeercert() or {})["serialNumber"])

    def public_call(self, method: str, path: str, body: Json) -> Json:
        """A call on a new connection, so that each verifies a certificate."""
        with contextlib.closing(http.client.HTTPConnection(NAME)) as connection:
            connection.sock = self.connect()
            connection.request(method, f"/api/v1{path}", json.dumps(body), {"Content-Type": "application/json"})
            answer = connection.getresponse()
            assert answer.status == 200, answer.read()
            return dict(json.load(answer))


@contextlib.contextmanager
def servers(usher: Path, folder: Path, authority: Authority, count: int) -> Iterator[list[Server]]:
    """A running cluster without public names."""
    with contextlib.ExitStack() as stack:
        first, *others = [stack.enter_context(Server(usher, folder / f"node-{n}", authority)) for n in range(count)]
        founded = first.init()
        first.start()
        for node in others:
            node.command("join", first.addresses.peer, "--token", first.command("cluster", "join-token")["token"])
            node.set(url=node.url, token=founded["admin_token"], cacert=founded["ca_file"])
            node.start()
        until(lambda: first.view()["voters"] == count)
        yield [first, *others]


def ask_for(nodes: list[Server], *names: str) -> None:
    for node in nodes:
        node.ask_for(*names)
        node.restart()


def leader(nodes: list[Server]) -> Server:
    def leading() -> Server | None:
        views = [(node, node.view()) for node in nodes if node.runs()]
        return next((node for node, view in views if view["leader"] == view["node"]), None)

    return until(leading, "a leader")
