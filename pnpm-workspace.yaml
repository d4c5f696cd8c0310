packages:
  - packages/*
  - bench
  - examples
  - scripts
  - tests
  - tests/support

# What the tests of several packages use.
catalog:
  blake3-wasm: 2.1.5
  fast-check: 4.10.2
  vitest: 4.1.12

# Tools for the whole repository. The root's manifest does not list them, since npm installs all that it lists where it makes a
# package of this repository. No package lists the test support either, since it depends on them.
publicHoistPattern:
  - "@arethetypeswrong/cli"
  - "@biomejs/biome"
  - "@mendlog/test-support"
  - dependency-cruiser
  - knip
  - publint
  - vitest

# dependency-cruiser needs the API of TypeScript 6, and silently skips TypeScript files without it.
packageExtensions:
  dependency-cruiser:
    dependencies:
      typescript: 6.0.3

# The Elasticsearch client of the tests would bring in the types of a newer Node.js than the oldest supported one.
overrides:
  apache-arrow>@types/node: 20.19.43

# Only these packages may run an install script: each picks or builds a native binary.
onlyBuiltDependencies:
  - esbuild
  - lmdb
  - msgpackr-extract

# wasm-pack's install script downloads a binary; scripts/wasm-toolchain.sh builds it from source instead. koffi's packages
# have the binary, and its script compiles one only where they have none.
ignoredBuiltDependencies:
  - koffi
  - wasm-pack

# pnpm writes every new dependency as an exact version. Those that an app installs become ranges.
saveExact: true
