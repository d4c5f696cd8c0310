#!/bin/sh
# Installs, builds and starts three nodes on this machine: `mendlog dev`. Ctrl-C ends them. Their data and token stay in
# mendlog-data beside this file: remove that folder to clean up. With Docker in place of Node.js see ops/README.md.
exec npm --prefix "$(dirname "$0")" run mendlog -- dev "$@"
