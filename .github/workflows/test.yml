name: Test

on:
  push:
  pull_request:

permissions:
  contents: read

jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container: { image: "rust:1.100-bookworm", options: --init }
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v6
        with: { node-version: 26 }
      - run: .ci/run

  test:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, macos-15, windows-2025]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v6
        with: { node-version: 26 }
      - run: npm test

  image:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    env:
      COMPOSE_FILE: ops/compose.yaml
    steps:
      - uses: actions/checkout@v5
      - run: docker build --tag mendlog --file ops/Dockerfile .
      - name: The image has the S3 and Kafka clients
        run: >-
          docker run --rm --workdir /mendlog/node_modules/mendlog --entrypoint node mendlog
          --eval "import('@aws-sdk/client-s3'); import('@platformatic/kafka')"
      - run: docker compose up --wait
      - name: The cluster stores a record
        run: |
          token=$(docker compose exec -T gateway cat /secret/token)
          call() { curl --silent --show-error --fail --retry 5 --oauth2-bearer "$token" "$@"; }
          call localhost:8080/api/write --data '{"partitionId": "orders", "message": "tea"}'
          call localhost:8080/api/scan/orders | grep tea
          call localhost:8087/api/hints/stats
      - if: failure()
        run: docker compose logs
