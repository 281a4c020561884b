#!/usr/bin/env bash
# Builds the Debian package. MAINTAINER="Name <address>" names who publishes it.
set -euo pipefail
umask 022
[ $# = 2 ] || { echo "usage: $0 BINARY OUT.deb" >&2; exit 64; }
binary=$(realpath "$1") out=$(realpath "$2")
here=$(dirname "$(realpath "$0")")
version=$("$binary" --version | cut -d ' ' -f 2)
maintainer=${MAINTAINER:-The usher maintainers <maintainers@usher.example>}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work"/root/{DEBIAN,lib}
cd "$work/root"

"$here/../stage.sh" "$binary" /usr usr
mv usr/lib/systemd lib/
mv usr/share/zsh/{site-functions,vendor-completions}
install -m 644 "$here/copyright" usr/share/doc/usher
gzip -9n > usr/share/doc/usher/changelog.gz << END
usher ($version) stable; urgency=medium

  * NEWS.gz lists the changes.

 -- $maintainer  $(date --utc --rfc-email --date "@${SOURCE_DATE_EPOCH:-$EPOCHSECONDS}")
END

libraries="libc6 (>= $("$here/../needed-glibc.sh" "$binary"))"
[[ $(readelf --dynamic "$binary") != *libgcc_s* ]] || libraries+=", libgcc-s1"
cat > DEBIAN/control << END
Package: usher
Version: $version
Architecture: $(dpkg --print-architecture)
Maintainer: $maintainer
Installed-Size: $(du --summarize --apparent-size -k . | cut -f 1)
Depends: $libraries, systemd (>= 239)
Recommends: ca-certificates
Section: net
Priority: optional
Description: highly available license server
 usher counts the seats of software licenses and signs every grant. Three
 machines form a cluster that keeps working when one of them fails. It needs
 no database.
 .
 This package contains the server, its web console and the command line.
END
install "$here"/{postinst,prerm,postrm} DEBIAN
install usr/share/usher/check-upgrade DEBIAN/preinst
find lib usr -type f | LC_ALL=C sort | xargs md5sum > DEBIAN/md5sums
dpkg-deb --root-owner-group -Zxz "-z${COMPRESSION:-9}" --build . "$out" > /dev/null
