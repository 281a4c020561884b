"""Sealed keys on real nodes, with a stand-in for Cloud KMS: `make sealing`."""
