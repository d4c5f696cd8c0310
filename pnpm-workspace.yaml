packages:
  - packages/*
  - bench
  - examples
  - scripts
  - tests
  - tests/support

# What the tests of several packages use.
catalog:
  # 3.0.0 cannot be installed: it depends on a version of @c4312/blake3-internal that was never published.
  blake3-wasm: 2.1.5
  fast-check: 5.0.1
  vitest: 5.1.2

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

# The Elasticsearch client of the tests would bring in the types of a second version of Node.js.
overrides:
  apache-arrow>@types/node: 26.6.13

# Which packages may run an install script. Each picks or builds a native binary. koffi's packages have the binary, and
# its script compiles one only where they have none.
allowBuilds:
  koffi: false
  lmdb: true
  msgpackr-extract: true

# pnpm writes every new dependency as an exact version. Those that an app installs become ranges.
saveExact: true

permissions:
  "@trpc/client":
    skills: false
  "@trpc/server":
    skills: false
