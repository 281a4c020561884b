"""Buying and billing in a real browser."""
