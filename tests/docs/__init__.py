"""The examples, commands and links of the documentation: `make docs`."""
