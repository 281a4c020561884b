"""Changes of people that must lock out the old holder at any cluster version, also after a return to the release."""

from __future__ import annotations

import json
import urllib.request

from cluster import DIRECTLY, Cluster, Facts, expect
from refusals import PASSWORD

ADDRESS = "new.hire@vendor.example"


def secret(person: Facts) -> str:
    return str(person["link"]).split("#")[-1]


class Moved:
    """An owner whose mistyped address was corrected, and a customer's member who became an operator."""

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        mistyped = cluster.must("POST", "/people", {"email": "ann@vendr.example", "name": "Ann", "role": "owner"})
        self._old_link = secret(mistyped)
        cluster.must("PATCH", f"/people/{mistyped['id']}", {"email": "ann@vendor.example"})
        team = cluster.must("POST", "/customers", {"name": "Strangers"})["id"]
        member = cluster.must("POST", "/people", {"email": ADDRESS, "name": "Eve", "role": "member", "customer": team})
        cluster.send("POST", "/setup", {"secret": secret(member), "password": PASSWORD})
        self._cookie = self._sign_in()
        expect(cluster.send("GET", "/me", cookie=self._cookie)[0] == 200, "the member is signed in")
        self._new_link = secret(cluster.must("PATCH", f"/people/{member['id']}", {"role": "operator"}))
        self.check()

    def _sign_in(self) -> str:
        body = json.dumps({"email": ADDRESS, "password": PASSWORD}).encode()
        url = f"{self._cluster.leader().api}/api/v1/logins"
        with DIRECTLY.open(urllib.request.Request(url, body, {"content-type": "application/json"})) as answer:
            return str(answer.headers["set-cookie"]).split(";")[0]

    def check(self) -> None:
        send = self._cluster.send
        expect(send("POST", "/setup/preview", {"secret": self._old_link})[0] == 410, "the old link has ended")
        expect(send("GET", "/me", cookie=self._cookie)[0] == 401, "the old login has ended")
        expect(send("POST", "/logins", {"email": ADDRESS, "password": PASSWORD})[0] == 401, "the password is gone")

    def accept(self) -> None:
        self.check()
        status, me = self._cluster.send("POST", "/setup", {"secret": self._new_link, "password": PASSWORD})
        expect(status == 200 and me["role"] == "operator", f"the new link works: {me}")
