#!/usr/bin/env bash
# Makes DIRECTORY/root.tar, which stands in for the base image of ops/Dockerfile, so that tests need no image registry:
# scripts/make-base-image.sh DIRECTORY NODE_PREFIX. It uses the Debian mirror of this machine, and needs root.
set -euo pipefail

debian_mirror() {
  apt-get indextargets 'Label: Debian' | awk '$1 == "Repo-URI:" && !seen++ { print $2 }'
}

[[ -n $(debian_mirror) ]] || apt-get update
mirror=$(debian_mirror)
root=$1/root
mkdir -p "$root"
# Its mounts end with the namespace, even if it is interrupted.
unshare --mount debootstrap --variant=minbase bookworm "$root" "${mirror:?APT has no Debian mirror}"
cp --archive "$2/bin" "$2/lib" "$root/usr/local"
# Without a home directory, the user can write only to volumes and temporary directories, as with --read-only.
chroot "$root" useradd --uid 1000 --user-group node
tar --create --file "$1/root.tar" --directory "$root" --exclude=./{dev,var/cache/apt,var/lib/apt,usr/share/{doc,locale,man}}/'*' .
rm -rf "$root"
