"""The flag that all commands share."""

from __future__ import annotations

import argparse

from . import _pasted
from ._errors import ConfigurationError


def add_product_file(parser: argparse.ArgumentParser) -> None:
    """Add `--product-file`, whose value becomes the file's text."""
    parser.add_argument("--product-file", type=_text, metavar="FILE", help="the application's product file")


def _text(path: str) -> str:
    try:
        return _pasted.read_file(_pasted.path(path), "The product file")
    except ConfigurationError as error:
        raise argparse.ArgumentTypeError(error.message) from None
