"""Hybrid mode: sessions on a WebDAV server. Read `versions`, `exchange` and `background`, in this order."""
