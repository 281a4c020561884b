"""Requests that are generated from the OpenAPI document: `make schema`."""
