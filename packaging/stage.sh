#!/usr/bin/env bash
# Writes the files that the packages share into DIR, for an installation in PREFIX.
set -euo pipefail
umask 022
[ $# = 3 ] || { echo "usage: $0 BINARY PREFIX DIR" >&2; exit 64; }
binary=$(realpath "$1") prefix=$2 dir=$3
here=$(dirname "$(realpath "$0")")

# Writes standard input to a file in DIR.
put() {
    mkdir -p "$(dirname "$dir/$1")"
    cat > "$dir/$1"
}

install -D "$binary" "$dir/bin/usher"
sed "s|/usr/bin/usher|$prefix/bin/usher|" "$here/systemd/usher.service" | put lib/systemd/system/usher.service
sed "s|/usr/share|$prefix/share|" "$here/systemd/generator" | put lib/systemd/system-generators/usher-generator
chmod 755 "$dir/lib/systemd/system-generators/usher-generator"
sed "s|/usr/bin/usher|$prefix/bin/usher|" "$here/systemd/other-servers" | put share/usher/other-servers
chmod 755 "$dir/share/usher/other-servers"
install "$here/check-upgrade.sh" "$dir/share/usher/check-upgrade"
put share/usher/newer.conf < "$here/systemd/newer.conf"
put lib/sysusers.d/usher.conf < "$here/systemd/sysusers.conf"
put lib/tmpfiles.d/usher.conf < "$here/systemd/tmpfiles.conf"

"$binary" completions bash | put share/bash-completion/completions/usher
"$binary" completions fish | put share/fish/vendor_completions.d/usher.fish
"$binary" completions zsh | put share/zsh/site-functions/_usher

mkdir -p "$dir/share/man/man1"
"$binary" man --out "$dir/share/man/man1" > /dev/null
gzip -9n "$dir"/share/man/man1/*

gzip -9n < "$here/../CHANGELOG.md" | put share/doc/usher/NEWS.gz
find "$here/../docs" -regex '.*\.\(md\|svg\|webp\)' -printf '%P\n' | while read -r file; do
    put "share/doc/usher/$file" < "$here/../docs/$file"
done
python3 "$here/notices.py" | put share/doc/usher/THIRD-PARTY-LICENSES
