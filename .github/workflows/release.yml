# A tag such as v1.2.3 publishes that version with provenance. A manual run does everything except publish.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  kernels:
    strategy:
      matrix:
        # An addon can require the glibc version that it was built with. The container has 2.35, and the runner a newer one.
        include:
          - { target: x86_64-unknown-linux-gnu, runner: ubuntu-24.04, container: "buildpack-deps:jammy" }
          - { target: x86_64-unknown-linux-musl, runner: ubuntu-24.04 }
          - { target: aarch64-unknown-linux-gnu, runner: ubuntu-24.04-arm, container: "buildpack-deps:jammy" }
          - { target: aarch64-unknown-linux-musl, runner: ubuntu-24.04-arm }
          - { target: x86_64-apple-darwin, runner: macos-15-intel }
          - { target: aarch64-apple-darwin, runner: macos-15 }
          - { target: x86_64-pc-windows-msvc, runner: windows-2025 }
    runs-on: ${{ matrix.runner }}
    container: ${{ matrix.container }}
    env:
      BUILD: >-
        bash scripts/build-native.sh --target ${{ matrix.target }} && npm run build &&
        MENDLOG_KERNEL=native node node_modules/vitest/vitest.mjs run packages/merkle/test/kernel-
    steps:
      - run: git config --global core.autocrlf false
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v6
        with: { node-version: 26 }
      - name: Install Rust in the container
        if: ${{ matrix.container }}
        run: curl --fail --silent --show-error https://sh.rustup.rs | sh -s -- -y --profile minimal
      - name: Build and test
        if: ${{ !endsWith(matrix.target, 'musl') }}
        run: bash -c "$BUILD"
      - name: Build and test on Alpine
        if: ${{ endsWith(matrix.target, 'musl') }}
        run: >-
          docker run --volume "$PWD:/checkout" --workdir /checkout
          --env CARGO_TARGET_AARCH64_UNKNOWN_LINUX_MUSL_LINKER=cc
          node:26-alpine sh -c "apk add bash build-base rustup && rustup-init -y --profile minimal && $BUILD"
      - uses: actions/upload-artifact@v6
        with:
          name: kernel-${{ matrix.target }}
          path: packages/merkle/native/*.node
          if-no-files-found: error

  pack:
    needs: kernels
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v6
        with: { node-version: 26 }
      - name: The tag names the version
        if: github.event_name == 'push'
        run: test "$GITHUB_REF_NAME" = "v$(jq --raw-output .version package.json)"
      # The other shards need root. The nightly workflow runs them.
      - run: npm run check && npm test && node scripts/test.mjs --gate
      - run: npm run test:all -- simulation commands && node scripts/check-packed.mjs
      - uses: actions/download-artifact@v7
        with: { pattern: kernel-*, merge-multiple: true, path: packages/merkle/native }
      - run: |
          mkdir release
          npm run --silent release:pack -- release "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git" >release/order
      - uses: actions/upload-artifact@v6
        with: { name: release, path: release }

  # A separate job, so that no dependency runs with access to the credentials.
  publish:
    if: github.event_name == 'push'
    needs: pack
    runs-on: ubuntu-24.04
    permissions:
      id-token: write
    steps:
      - uses: actions/setup-node@v6
        with: { node-version: 26 }
      - uses: actions/download-artifact@v7
        with: { name: release }
      - name: Publish what an earlier attempt has not
        env:
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
        run: |
          registry=$(npm config get registry)
          npm config set "${registry#https:}:_authToken" "$NPM_TOKEN"
          if [[ $GITHUB_REF_NAME == *-* ]]; then tag=next; else tag=latest; fi
          while read -r packed; do
            tarball=./$(basename "$packed")
            package=$(tar -xzOf "$tarball" package/package.json | jq --raw-output '.name + "@" + .version')
            # Compare contents: the same name and version published by someone else stops the release.
            if [[ $(npm view "$package" dist.integrity 2>/dev/null) != "sha512-$(openssl sha512 -binary "$tarball" | base64 -w0)" ]]; then
              npm publish "$tarball" --provenance --access public --tag "$tag"
            fi
          done <order
