// Exits with 1 if this Node.js version is too old to build the console.
process.exit(Number.parseInt(process.versions.node, 10) >= 26 ? 0 : 1);
