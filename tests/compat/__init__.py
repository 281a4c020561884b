"""Programs and data of every release work with this build: `make compat`."""
