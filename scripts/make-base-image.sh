#!/usr/bin/env bash
# Makes DIRECTORY/root.tar, which stands in for a base image of ops/Dockerfile, so that tests need no image registry. It
# uses the Debian mirror of this machine, and needs root.
#
#   scripts/make-base-image.sh DIRECTORY node NODE_PREFIX
#   scripts/make-base-image.sh DIRECTORY rust RUST_SYSROOT OTHER_CHECKOUT
#
# The Rust image has the crates that this checkout and the other one need, so that cargo needs no network.
set -euo pipefail

debian_mirror() {
  apt-get indextargets 'Label: Debian' | awk '$1 == "Repo-URI:" && !seen++ { print $2 }'
}

# Its mounts end with the namespace, even if it is interrupted.
install_debian() {
  unshare --mount debootstrap --variant=minbase "$@" bookworm "$root" "${mirror:?APT has no Debian mirror}"
}

[[ -n $(debian_mirror) ]] || apt-get update
mirror=$(debian_mirror)
root=$1/root
mkdir -p "$root"
if [[ $2 == rust ]]; then
  install_debian --include=gcc,libc6-dev
  mkdir "$root/.cargo"
  cargo vendor --locked --quiet --manifest-path "$(dirname "${BASH_SOURCE[0]}")/../crates/Cargo.toml" \
    --sync "$4/crates/Cargo.toml" "$root/vendor"
  printf '%s\n' 'source.crates-io.replace-with = "vendored"' 'source.vendored.directory = "/vendor"' >"$root/.cargo/config.toml"
else
  install_debian --include=libatomic1
  # Without a home directory, the user can write only to volumes and temporary directories, as with --read-only.
  chroot "$root" useradd --uid 1000 --user-group node
fi
cp --archive "$3/bin" "$3/lib" "$root/usr/local"
tar --create --file "$1/root.tar" --directory "$root" --exclude=./{dev,var/cache/apt,var/lib/apt,usr/share/{doc,locale,man}}/'*' .
rm -rf "$root"
