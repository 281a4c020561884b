#!/bin/bash
# Fails if this release must not replace a running server: one that has peers, and data older than format 5.
# It changes nothing. The Debian package, the RPM and the bundle's installer run it as root before they unpack.
# rpmbuild includes this text, so it must not contain a percent sign.
set -euo pipefail
oldest=5

# Prints the data directory of a process. Its lock file shows it, wherever it is configured.
data_of() {
    local file
    for file in "/proc/$1/fd"/*; do
        file=$(readlink "$file") || continue
        if [[ $file == */LOCK ]]; then
            echo "/proc/$1/root$(dirname "$file")"
            return
        fi
    done
}

# A single server migrates automatically, but only if a copy of its data fits, with 64 MiB to spare.
check_space() {
    local needed free
    needed=$(($(du --summarize --apparent-size --block-size=1M "$1/" | cut -f 1) + 64))
    free=$(df --output=avail --block-size=1M "$1/" | tail -n 1)
    [ "$free" -ge $needed ] && return
    echo "error: the upgrade copies the data of $unit, which needs $needed MiB of free space. Nothing was installed." >&2
    exit 1
}

# Prints the number of nodes in the cluster of a process. Every release reports it at /metrics, without a token.
members_of() {
    local pid=$1 program=$2 arguments variables address
    mapfile -d '' -s 2 arguments < "/proc/$pid/cmdline"
    mapfile -d '' variables < <(grep --null-data '^USHER_[A-Z0-9_]*=' "/proc/$pid/environ")
    address=$(cd "/proc/$pid/cwd" && env -i "${variables[@]}" "$program" config show --output json "${arguments[@]}" |
        sed -n 's/.*"ops\.listen": *"\([^"]*\)".*/\1/p' | sed 's/^0\.0\.0\.0:/127.0.0.1:/; s/^\[::\]/[::1]/')
    [[ $address =~ ^\[?([^]]+)\]?:([0-9]+)$ ]] || return
    timeout 10 bash -c 'exec 3<> "/dev/tcp/$0/$1" && echo -en "GET /metrics HTTP/1.0\r\n\r\n" >&3 && cat <&3' \
        "${BASH_REMATCH[@]:1}" | sed -n 's/^usher_raft_members //p'
}

refuse() {
    cat >&2 << END
error: $1.
This release upgrades a running cluster only from cluster version $oldest. Nothing was installed. Choose one way:
  - Without downtime: install 0.5.0 on all nodes, run "usher cluster upgrade finish", and then install this release.
  - Stop all nodes. Then set upgrade.from_older = true on each, install this release, and start them.
A single server needs no setting: stop it, and install again.
See "Upgrade from an older release" in docs/operate/upgrade.md of the new release.
END
    exit 1
}

[ -d /run/systemd/system ] || exit 0
for unit in $(systemctl list-units --type=service --state=active,activating,reloading --plain --no-legend | cut -d ' ' -f 1); do
    [[ $(systemctl show --property=ExecStart -- "$unit") =~ argv\[\]=(/[^\ ]*/usher)\ server\  ]] || continue
    program=${BASH_REMATCH[1]}
    pid=$(systemctl show --property=MainPID --value -- "$unit")
    [ "$pid" != 0 ] || continue
    # A server that still waits for its cluster has no data.
    data=$(data_of "$pid" 2> /dev/null) || true
    format=$(sed -n '2s/^format \([0-9][0-9]*\)$/\1/p' "$data/FORMAT" 2> /dev/null) || true
    [ "${format:-$oldest}" -lt $oldest ] || continue
    members=$(members_of "$pid" "$program" 2> /dev/null) || true
    case $members in
        1) check_space "$data" ;;
        '' | 0) refuse "$unit runs with cluster version $format, and did not report whether it has peers" ;;
        *) refuse "$unit runs with cluster version $format, in a cluster of $members nodes" ;;
    esac
done
