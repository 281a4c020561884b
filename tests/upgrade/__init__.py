"""Upgrades from each release to this build, and back: `make upgrade`."""
