#!/usr/bin/env bash
# Fills DIRECTORY/cache with what the ops/Dockerfile of each checkout installs, so that the images build without a network:
# scripts/fill-npm-cache.sh DIRECTORY NODE_PREFIX CHECKOUT... DIRECTORY/npmrc gets the settings for npm in the image.
set -euo pipefail

export PATH="$2/bin:$PATH" npm_config_cache=$1/cache npm_config_audit=false npm_config_update_notifier=false
for checkout in "${@:3}"; do
  sed --null-data 's/\\\n//g' "$checkout/ops/Dockerfile" | sed --quiet --regexp-extended 's/^RUN (npm (pkg|ci) .*)/\1/p' |
    while read -r installation; do
      mkdir -p "$1/scratch"
      cp "$checkout"/package{,-lock}.json "$1/scratch"
      (cd "$1/scratch" && bash -c "$installation" </dev/null)
      rm -r "$1/scratch"
    done
done
printf '%s\n' "registry=$(npm config get registry)" cache=/npm/cache offline=true audit=false update-notifier=false >"$1/npmrc"
