#!/bin/sh
# Measures the cluster that setup.sh has started in another terminal: `npm run load-test`.
token_file=$(dirname "$0")/mendlog-data/token
if [ -z "${MENDLOG_TOKEN:-}" ] && [ -f "$token_file" ]; then
  MENDLOG_TOKEN=$(cat "$token_file")
  export MENDLOG_TOKEN
fi
cd "$(dirname "$0")" && exec node scripts/bootstrap.cjs load-test "$@"
