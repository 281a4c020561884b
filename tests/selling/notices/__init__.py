"""Tests of mail, sign-up and outgoing webhooks."""
