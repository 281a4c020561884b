"""The clocks of a vendor and its sites, which a test moves while the nodes are off."""

from __future__ import annotations

import re
import time
from datetime import UTC, datetime

from usher_kit import until
from usher_kit.clock import Clock

from .world import Installation


class Calendar:
    """The clocks of all machines. Each node's commands and applications have its clock."""

    def __init__(self, *places: Installation) -> None:
        self.places = places
        self.clocks = {(place, n): Clock(node.home / "clock") for place in places for n, node in place.nodes.items()}
        for (place, number), clock in self.clocks.items():
            place.nodes[number].environment |= clock.variables
        self.pass_while_off(0)

    def pass_while_off(self, seconds: float) -> None:
        """Stops the nodes, moves all clocks to `seconds` after the start of the test, and starts the nodes again."""
        running = [node for place in self.places for node in place.nodes.values() if node.runs()]
        for node in running:
            node.kill()
        for clock in self.clocks.values():
            clock.set(seconds)
        for node in running:
            node.spawn()
        self.today = datetime.fromtimestamp(time.time() + seconds, UTC).date()
        started = [place for place in self.places if place.nodes[1].runs()]
        until(lambda: all(place.shell("usher product list").returncode == 0 for place in started))

    def confirm(self, place: Installation, printed: str) -> None:
        place.run(re.findall(r"`(usher cluster clock confirm DATE)`", printed)[0].replace("DATE", str(self.today)))
