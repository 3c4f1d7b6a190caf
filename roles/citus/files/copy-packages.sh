#!/bin/bash
# Rebuilds installed packages from their files, because a repository may no longer have their versions.
# Usage: copy-packages.sh DIRECTORY GLOB...
# Replaces the parent of DIRECTORY. The files are named <package>_<dpkg selection>.deb.
set -euo pipefail
umask 022
directory=$1
parent=${directory%/*}
shift
# With --parents, cp 9.1 looks for the source's directories relative to the working directory.
cd /

rm -rf "$parent"
mkdir -p "$parent/partial"
# dpkg-query fails if one of the globs has no match.
{ dpkg-query --show --showformat '${Package} ${db:Status-Want} ${db:Status-Status}\n' "$@" || true; } |
    while read -r name selection status; do
        [ "$status" = installed ] || continue
        mkdir -p "$parent/root/DEBIAN"
        dpkg-query --status "$name" | awk '/^[^ ]/ { skip = /^(Status|Config-Version|Conffiles):/ } !skip' > "$parent/root/DEBIAN/control"
        for script in $(dpkg-query --control-list "$name"); do
            dpkg-query --control-show "$name" "$script" > "$parent/root/DEBIAN/$script"
            chmod 755 "$parent/root/DEBIAN/$script"
        done
        # dpkg may be configured to omit the documentation.
        dpkg-query --listfiles "$name" | while read -r path; do
            if [[ $path = /* && (-f $path || -L $path && ! -d $path) ]]; then printf '%s\0' "$path"; fi
        done | xargs --null --no-run-if-empty cp --archive --parents --target-directory="$parent/root"
        dpkg-deb -Znone --build "$parent/root" "$parent/partial/${name}_$selection.deb"
        rm -r "$parent/root"
    done
sync --file-system "$parent"
mv "$parent/partial" "$directory"
