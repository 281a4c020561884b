# Prints the targets that have a `## description`, under the last `##@ Group` line before them.
# With `-v only="a b"`, it prints only those targets, in that order.

/^##@ / {
    group = substr($0, 5)
    if (!(group in listed)) groups[++count] = group
    listed[group] = listed[group] ""
}

/^[a-z0-9-]+:.*## / {
    name = substr($1, 1, index($1, ":") - 1)
    line[name] = sprintf("  %-20s%s", name, substr($0, index($0, "## ") + 3))
    listed[group] = listed[group] "\n" line[name]
}

END {
    if (only) for (at = 1; at <= split(only, names, " "); at++) print line[names[at]]
    else for (at = 1; at <= count; at++) print (at > 1 ? "\n" : "") groups[at] listed[groups[at]]
}
