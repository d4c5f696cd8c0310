#!/usr/bin/env bash
# Installs the programs that tests need, unless they are there: scripts/install-tools.sh TOOL...
#
# It installs from Debian's packages, which needs root, and from PyPI and conda-forge, which needs micromamba. On
# another system, install what it names yourself. What Debian lacks goes to ~/.cache/mendlog, which can be deleted.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
export PATH="$PATH:${CARGO_HOME:-$HOME/.cargo}/bin:/usr/sbin" DEBIAN_FRONTEND=noninteractive
cache=${XDG_CACHE_HOME:-$HOME/.cache}/mendlog
mkdir -p "$cache"
exec {lock}>"$cache/tools.lock"
flock "$lock"

die() {
  printf 'install-tools: %s\n' "$*" >&2
  exit 1
}

has_updated=0
debian() {
  if ! command -v apt-get >/dev/null || ((EUID != 0)); then die "install these, or run as root on Debian: $*"; fi
  if ((has_updated == 0)); then apt-get update; fi
  has_updated=1
  apt-get install -y --no-install-recommends "$@"
}

# need COMMAND PACKAGE...
need() {
  command -v "$1" >/dev/null || debian "${@:2}"
}

# cached DIRECTORY KEY COMMAND...: has the command fill the directory, unless it has already done so for this key.
cached() {
  if [[ -f $1/.key && $(<"$1/.key") == "$2" ]]; then return; fi
  rm -rf "$1"
  "${@:3}"
  printf '%s' "$2" >"$1/.key"
}

# An environment of its own, for exact versions and to leave the machine's Python alone.
python_environment() {
  python3 -c 'import ensurepip, venv' 2>/dev/null || debian python3 python3-venv
  python3 -m venv "$cache/python"
  "$cache/python/bin/pip" install --quiet --disable-pip-version-check --requirement tests/system/requirements.txt
}

conda_environment() {
  command -v micromamba >/dev/null || die "install micromamba, which provides: ${*:2}"
  cached "$1" "$*" micromamba create --quiet --yes --override-channels --channel conda-forge --prefix "$@"
}

build_collector() (
  modules=$PWD/tests/system/collector-modules.yaml
  mkdir -p "$cache/collector/bin"
  cd "$cache/collector/bin"
  go run go.opentelemetry.io/collector/cmd/builder@v0.166.0 --config "$modules"
)

copy_node() {
  local node
  node=$(node --print process.execPath)
  mkdir -p "$1/bin" "$1/lib/node_modules"
  cp "$node" "$1/bin"
  cp --recursive "${node%/bin/*}/lib/node_modules/npm" "$1/lib/node_modules"
  for name in npm npx; do ln --symbolic "../lib/node_modules/npm/bin/$name-cli.js" "$1/bin/$name"; done
}

# The machine's own, since those of conda-forge are too old.
supported_node() {
  cached "$cache/node/26" "$(node --version)" copy_node "$cache/node/26"
}

base_images() {
  need debootstrap debootstrap
  supported_node
  cached "$cache/base-image" "$(node --version; cat scripts/make-base-image.sh)" scripts/make-base-image.sh "$cache/base-image" node "$cache/node/26"
  command -v cargo >/dev/null || die 'install Rust from https://rustup.rs'
  cached "$cache/previous-release" "$previous_release" unpack_previous_release
  cached "$cache/rust-image" "$previous_release $(rustc --version; cat scripts/make-base-image.sh crates/Cargo.lock | sha256sum)" \
    scripts/make-base-image.sh "$cache/rust-image" rust "$(rustc --print sysroot)" "$cache/previous-release"
}

# The release from which the tests of Docker and Kubernetes upgrade.
previous_release=ff76e69
unpack_previous_release() {
  git cat-file -e $previous_release || die "the tests need the commit $previous_release: run git fetch --unshallow"
  mkdir "$cache/previous-release"
  git archive $previous_release | tar --extract --directory "$cache/previous-release"
}

install() {
  case $1 in
    cc) need cc build-essential ;;
    curl) need curl curl ;;
    ps) need ps procps ;;
    zsh) need zsh zsh ;;
    shellcheck) need shellcheck shellcheck ;;
    chromium) [[ -x /usr/bin/chromium ]] || debian chromium ;;
    # A service of the machine has no part in this: the tests start a Prometheus of their own.
    prometheus) need prometheus prometheus ;;
    nginx) need nginx nginx-light ;;
    go) need go golang-go ;;
    wine) need wine wine wine64 ;;
    rust)
      command -v cargo >/dev/null || die 'install Rust from https://rustup.rs'
      need cc build-essential
      need rsync rsync
      cargo fmt --version || rustup component add rustfmt
      cargo clippy --version || rustup component add clippy
      ;;
    java)
      need javac default-jdk-headless
      need mvn maven
      ;;
    containers)
      need bwrap bubblewrap
      need ip iproute2
      need curl curl
      ;;
    network)
      need ip iproute2
      need nft nftables
      ;;
    buildah)
      need buildah buildah
      base_images
      ;;
    docker)
      need ip iproute2
      need curl curl
      need openssl openssl
      base_images
      cached "$cache/engines" "$(cat /etc/debian_version scripts/unpack-engines.sh)" scripts/unpack-engines.sh "$cache/engines"
      cached "$cache/image-npm" "$previous_release $(grep -h '' package{,-lock}.json ops/Dockerfile scripts/fill-npm-cache.sh | sha256sum)" \
        scripts/fill-npm-cache.sh "$cache/image-npm" "$cache/node/26" . "$cache/previous-release"
      conda_environment "$cache/compose" docker-compose=2.40.1
      ;;
    kubernetes) conda_environment "$cache/kubernetes" kubernetes-{server,node,client}=1.34.3 kubernetes-helm=4.2.0 etcd=3.4.16 ;;
    senders)
      need syslog-ng syslog-ng-core syslog-ng-mod-http
      need logrotate logrotate
      need zstd zstd
      need openssl openssl
      cached "$cache/rsyslog" "$(cat /etc/debian_version scripts/unpack-rsyslog.sh)" scripts/unpack-rsyslog.sh "$cache/rsyslog"
      ;;
    collector)
      need go golang-go
      cached "$cache/collector" "$(cat tests/system/collector-modules.yaml)" build_collector
      ;;
    python) cached "$cache/python" "$(python3 -VV; cat tests/system/requirements.txt)" python_environment ;;
    conda) conda_environment "$cache/conda" actionlint kubernetes-helm=4.2.0 seaweedfs=4.18 rclone=1.73.3 ;;
    # One that is refused, and one that is supported.
    node-versions) conda_environment "$cache/node/24" nodejs=24; supported_node ;;
    *) die "there is no tool $1" ;;
  esac
}

for tool in "$@"; do install "$tool"; done
