#!/bin/sh
# Measures the cluster that setup.sh has started in another terminal: `npm run load-test`.
data=$(dirname "$0")/mendlog-data
if [ -z "${MENDLOG_TOKEN:-}" ] && [ -f "$data/token" ] && [ ! -f "$data/needs-no-token" ]; then
  MENDLOG_TOKEN=$(cat "$data/token")
  export MENDLOG_TOKEN
fi
cd "$(dirname "$0")" && exec node scripts/bootstrap.cjs load-test "$@"
