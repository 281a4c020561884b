"""A vendor and its sites in separate networks: `make sites`."""
