# build.sh stages the files and defines the macros. The package owns no data and no settings, so removing it keeps the node.

# The binary stays as it was built, so that it matches the SBOM. The same binary gives the same package.
%global __os_install_post %{nil}
%global _build_id_links none
%global _buildhost usher
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1

Name: usher
Version: %{usher_version}
Release: %{usher_release}
Summary: Highly available license server
License: Apache-2.0
Packager: %{maintainer}
Requires: systemd >= 239
Requires(post): systemd
Recommends: ca-certificates

%description
usher counts the seats of software licenses and signs every grant. Three
machines form a cluster that keeps working when one of them fails. It needs
no database.

This package contains the server, its web console and the command line.

%install
cp -a %{staged}/. %{buildroot}

%pre -p /bin/bash
%include %{staged}/usr/share/usher/check-upgrade

%post
systemd-sysusers usher.conf
systemd-tmpfiles --create usher.conf
if [ ! -e /etc/usher/usher.toml ]; then
    echo "For a single server, run: sudo usher setup --domain NAME"
    echo "For a cluster, run:       sudo usher setup --peers HOST1,HOST2,HOST3"
fi

%posttrans
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload
    # A new installation starts nothing: `usher setup` enables the service.
    if systemctl --quiet is-enabled usher.service || systemctl --quiet is-active usher.service; then
        systemctl restart usher.service || echo "usher did not start; see: journalctl --unit usher" >&2
    fi
    for unit in $(/usr/share/usher/other-servers); do
        systemctl restart "$unit" || echo "$unit did not start; see: journalctl --unit $unit" >&2
    done
fi

%preun
# During an upgrade the server keeps running until the new package restarts it.
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then
    systemctl stop usher.service $(/usr/share/usher/other-servers) || true
fi

%postun
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then
    systemctl daemon-reload || true
fi

%files
/usr/bin/usher
/usr/lib/systemd/system/usher.service
/usr/lib/systemd/system-generators/usher-generator
/usr/lib/sysusers.d/usher.conf
/usr/lib/tmpfiles.d/usher.conf
/usr/share/usher
/usr/share/bash-completion/completions/usher
/usr/share/fish/vendor_completions.d/usher.fish
/usr/share/zsh/site-functions/_usher
%doc /usr/share/man/man1/*
%doc /usr/share/doc/usher
%license /usr/share/licenses/usher
