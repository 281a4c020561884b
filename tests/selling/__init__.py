"""Buying, billing, mail and webhooks with a stand-in for Stripe: `make selling`."""
