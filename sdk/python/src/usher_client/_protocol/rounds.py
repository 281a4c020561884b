"""Chooses the server to call.

A round asks each server once. It starts with the seat's current server, or with the leader that a server named.
"""

from __future__ import annotations

from typing import Dict, List, Optional, Set

from .._errors import UsherError, most_telling

# After a failed call to a server, ignore leader hints for that server for this many grants. A firewall may block it.
AVOID_GRANTS = 20


class Rounds:
    """The servers of one seat, by their index. Times are on the boot clock."""

    def __init__(self, urls: int) -> None:
        """`urls` is the number of servers."""
        self.url = 0
        """The server of the next call."""
        self.failed = 0
        """How many rounds have failed in a row."""
        self._urls = urls
        self._leader: Optional[int] = None
        self._avoided: Dict[int, int] = {}
        self._tried: Set[int] = set()
        # For each server that sent `retry_after`, the time until which it must not be called.
        self._retry_at: Dict[int, float] = {}
        # The last error of each server, until one answers.
        self._errors: Dict[int, UsherError] = {}

    def restart(self) -> None:
        """Reset the rounds. The first round asks every server, even those that sent `retry_after`."""
        self.reached()
        self._retry_at.clear()

    def reached(self) -> None:
        """A server has answered, so the round has not failed."""
        self._tried.clear()
        self._errors.clear()
        self.failed = 0

    def granted(self, leader: Optional[int]) -> None:
        """A server has granted the seat, and may have named the leader."""
        self.restart()
        self._leader = None if leader in self._avoided else leader
        self._avoided = {url: grants - 1 for url, grants in self._avoided.items() if grants > 1}

    def missed(self, url: int, wait_until: Optional[float]) -> None:
        """Record a missed call to this server. `wait_until` is the end of its `retry_after`, if it sent one."""
        self._tried.add(url)
        self._avoided[url] = AVOID_GRANTS
        if wait_until is not None:
            self._retry_at[url] = wait_until

    def to_report(self, url: int, error: UsherError) -> UsherError:
        """Record a server's error, and return the most informative error of all servers."""
        self._errors[url] = error
        return most_telling((self._errors[each] for each in sorted(self._errors)), error)

    def choose(self, *, may_try_leader: bool) -> int:
        """Return the server for a call. Only a heartbeat tries the leader, since a failure would delay other calls."""
        if self._leader is not None and may_try_leader:
            self.url = self._leader
        self._leader = None
        return self.url

    def follow(self, url: int) -> None:
        """Make the next call at this server, unless this round has tried it or it has sent `retry_after`."""
        if url not in self._tried and url not in self._retry_at:
            self.url = url

    def askable(self, boot: float) -> List[int]:
        """Return the servers that this round has not tried yet and that may be asked at `boot`, in order."""
        order = [(self.url + step) % self._urls for step in range(1, self._urls + 1)]
        return [url for url in order if url not in self._tried and self._retry_at.get(url, boot) <= boot]

    def move_on(self, boot: float) -> bool:
        """Go to the next server of this round; return False if there is none."""
        following = self.askable(boot)
        if following:
            self.url = following[0]
        return bool(following)

    def end(self) -> None:
        """End a failed round."""
        self.failed += 1
        self._tried.clear()

    def plan(self, boot: float, wait: float) -> float:
        """Plan the next round, at least `wait` seconds after `boot`. Return the seconds until it begins."""
        soonest = min(self._retry_at.get(url, boot) for url in range(self._urls))
        begins = max(boot + wait, soonest)
        self.url = self.askable(begins)[0]
        return begins - boot
