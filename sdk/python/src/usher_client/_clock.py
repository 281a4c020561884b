"""Reads the clocks that the protocol uses to measure time.

Two clocks are read together, because one alone is not reliable: the wall clock can be set, and the usual monotonic
clock stops while the machine is suspended. ``boot`` is the seconds since the machine started, suspend included.
``boot_id`` is different after each start of the machine or of a container.
"""

from __future__ import annotations

import sys
import threading
import time
from functools import lru_cache
from pathlib import Path
from typing import Callable, Protocol

from ._frozen import frozen

# The longest single wait. The timer of a wait stops during suspend, so this limits how late the client notices an
# expired token after a resume.
SLICE_SECONDS = 10.0


@frozen
class Reading:
    """The clocks' values at one moment, in seconds."""

    wall: float
    boot: float
    boot_id: str

    def __init__(self, wall: float, boot: float, boot_id: str) -> None:
        """Skip the checks of a frozen class, because each block of work reads the clocks twice."""
        members = self.__dict__
        members["wall"], members["boot"], members["boot_id"] = wall, boot, boot_id


class Clock(Protocol):
    """The interface of a clock, so that a test can replace it and control the time."""

    def now(self) -> Reading:
        """Read both clocks."""
        ...

    def wait(self, condition: threading.Condition, seconds: float) -> None:
        """Wait on `condition`, whose lock the caller holds, until it is notified or for at most about `seconds`."""
        ...


class SystemClock:
    """The machine's clocks."""

    def now(self) -> Reading:
        """Read both clocks."""
        return Reading(time.time(), _seconds_since_boot(), _boot_id())

    def wait(self, condition: threading.Condition, seconds: float) -> None:
        """Wait for a short time; the caller then reads the clocks again."""
        condition.wait(min(max(seconds, 0.0), SLICE_SECONDS))


def _seconds_since_boot() -> float:
    if hasattr(time, "CLOCK_BOOTTIME"):
        return time.clock_gettime(time.CLOCK_BOOTTIME)
    if sys.platform == "darwin":
        # On macOS this clock continues in sleep, unlike the one of time.monotonic().
        return time.clock_gettime(time.CLOCK_MONOTONIC)
    if sys.platform == "win32":
        # `GetTickCount64` includes sleep, and is the same in every Python version. time.monotonic() changed in Python
        # 3.13.
        return _tick_count()() / 1000
    return time.monotonic()


@lru_cache(maxsize=1)
def _tick_count() -> Callable[[], int]:
    if sys.platform != "win32":
        raise NotImplementedError
    import ctypes

    milliseconds = ctypes.WinDLL("kernel32").GetTickCount64
    milliseconds.restype = ctypes.c_uint64
    return milliseconds


@lru_cache(maxsize=1)
def _boot_id() -> str:
    """Return an id of the current boot, or "". Without an id, a reboot is detected only by a smaller `boot` value."""
    if sys.platform == "linux":
        return _linux_boot_id()
    if sys.platform == "darwin":
        return _macos_boot_id()
    if sys.platform == "win32":
        return _windows_boot_id()
    return ""


def _linux_boot_id() -> str:
    try:
        return Path("/proc/sys/kernel/random/boot_id").read_text(encoding="ascii").strip()
    except (OSError, ValueError):
        return ""


def _macos_boot_id() -> str:
    import ctypes

    try:
        libc = ctypes.CDLL(None)
        buffer = ctypes.create_string_buffer(64)
        size = ctypes.c_size_t(len(buffer))
        if libc.sysctlbyname(b"kern.bootsessionuuid", buffer, ctypes.byref(size), None, ctypes.c_size_t(0)) == 0:
            return buffer.value.decode("ascii")
    except (OSError, AttributeError, ValueError):
        pass
    return ""


def _windows_boot_id() -> str:
    if sys.platform != "win32":
        return ""
    import winreg

    path = r"SYSTEM\CurrentControlSet\Control\Session Manager\Memory Management\PrefetchParameters"
    try:
        with winreg.OpenKey(winreg.HKEY_LOCAL_MACHINE, path) as key:
            return str(winreg.QueryValueEx(key, "BootId")[0])
    except OSError:
        return ""
