"""The log file. What libraries report must not appear in the middle of the user's line."""

from __future__ import annotations

import contextlib
import logging
from collections.abc import Mapping
from logging.handlers import RotatingFileHandler
from pathlib import Path

from .places import private_folder, state_home

LARGEST_LOG = 1024 * 1024


class _LogFile(RotatingFileHandler):
    def handleError(self, record: logging.LogRecord) -> None:  # noqa: N802 - the name is Python's
        """Print nothing when the disk is full or read-only."""


def log_file(environment: Mapping[str, str]) -> Path:
    """Where the log is."""
    return state_home(environment) / "coditect.log"


def begin(environment: Mapping[str, str]) -> None:
    """Write warnings and errors to the file, and nowhere else."""
    path = log_file(environment)
    with contextlib.suppress(OSError):
        private_folder(path.parent)
    handler = _LogFile(path, maxBytes=LARGEST_LOG, backupCount=1, encoding="utf-8", delay=True)
    handler.setFormatter(logging.Formatter("%(asctime)s %(process)d %(name)s %(levelname)s %(message)s"))
    logging.basicConfig(handlers=[handler], level=logging.WARNING)
