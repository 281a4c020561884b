"""Alerts, logs, `usher doctor`, the support bundle and the runbook: `make watch`."""
