"""Backups: the disaster drill (`make drill`), and cloud storage (`make buckets`)."""
