"""Shared pools on three real nodes, with SDK clients."""
