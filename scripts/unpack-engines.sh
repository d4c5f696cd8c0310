#!/usr/bin/env bash
# Unpacks Debian's container engines into DIRECTORY, with the libraries that this machine lacks. Installing them would
# start services, and change the machine's firewall.
set -euo pipefail

mkdir -p "${1:?usage: unpack-engines.sh DIRECTORY}"/{bin,archives/partial}
cd "$1"
packages=(docker.io containerd runc iptables conntrack containernetworking-plugins tini busybox-static dnsmasq-base)
download() {
  apt-get install --yes --download-only --reinstall --no-install-recommends \
    --option "Dir::Cache::Archives=$PWD/archives" "${packages[@]}"
}
download || { apt-get update && download; }
for package in archives/*.deb; do dpkg-deb --extract "$package" .; done
rm -r archives
for name in {iptables,ip6tables}{,-save,-restore}; do ln --symbolic ../usr/sbin/xtables-nft-multi "bin/$name"; done
