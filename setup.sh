#!/bin/sh
# Installs, builds and starts three local nodes with `mendlog dev`. Ctrl-C stops them. A new cluster needs no token
# unless you pass --tokens. To clean up, remove mendlog-data next to this file, which holds their data and token. For
# Docker, see ops/README.md.
cd "$(dirname "$0")" && exec node scripts/bootstrap.cjs mendlog dev --open-if-new "$@"
