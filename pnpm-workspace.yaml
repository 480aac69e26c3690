packages:
  - packages/*
  - apps/*
  - test
  - tooling
  - bench
  - docs/extending
  - docs/alone
  - examples/reviews
pmOnFail: ignore
allowBuilds:
  pnpm: true
  esbuild: false
  "@swc/core": false
  "@parcel/watcher": false
  msgpackr-extract: false
  lmdb: false
  protobufjs: false
# recheck has native programs and a JavaScript fallback, so Java is never needed.
ignoredOptionalDependencies:
  - recheck-jar
publicHoistPattern:
  - '@biomejs/biome'
  - '@jest/globals'
  - '@swc/core'
  - '@types/express'
  - '@types/mime-types'
  - '@types/node'
  - '@types/picomatch'
  - 'fast-check'
  - 'inversify'
  - 'jest'
  - 'jscpd'
  - 'knip'
  - 'oxlint'
  - 'oxlint-tsgolint'
  - 'reflect-metadata'
  - 'turbo'
  - 'typescript'
