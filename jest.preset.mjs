import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { testPattern } from './scripts/test-tiers.mjs';

const here = (path) => fileURLToPath(new URL(path, import.meta.url));

const compiled = (module) => [
  '@swc/jest',
  {
    jsc: {
      target: 'es2023',
      keepClassNames: true,
      parser: { syntax: 'typescript' },
      transform: { useDefineForClassFields: true },
    },
    module: { type: module },
    sourceMaps: 'inline',
  },
];

/** The package whose tests run. Jest is started in its directory. */
const own = JSON.parse(readFileSync('package.json', 'utf8')).name.replace('@steppe/', '');
const bundled = here('./.cache/packages');

/** The one jest configuration; every workspace package re-exports it from its `jest.config.mjs`. */
export default {
  testEnvironment: here('./scripts/test-environment.mjs'),
  roots: ['<rootDir>/src'],
  testRegex: testPattern(process.env.STEPPE_TEST_TIER),
  extensionsToTreatAsEsm: ['.ts'],
  // A package that imports itself by name gets its sources, so that no build is needed before a test.
  testEnvironmentOptions: { customExportConditions: ['@steppe/source', 'node', 'node-addons'] },
  moduleNameMapper: {
    // Other packages come from the bundles of `scripts/test-libraries.mjs`.
    [`^@steppe/(?!${own}(?:/|$))([\\w-]+)$`]: `${bundled}/$1/index.mjs`,
    [`^@steppe/(?!${own}(?:/|$))([\\w-]+)/(\\w+)$`]: `${bundled}/$1/$2.mjs`,
    '^fast-check$': here('./scripts/seeded-fast-check.mjs'),
    '^inversify$': here('./.cache/inversify.mjs'),
    '^(\\.{1,2}/.*)\\.js$': '$1',
    '^(\\.{1,2}/.*)\\.cjs$': ['$1.cts', '$1.cjs'],
  },
  transform: {
    '^.+\\.ts$': compiled('es6'),
    '^.+\\.cts$': compiled('commonjs'),
  },
  // Turbo runs several packages at once.
  maxWorkers: 1,
  workerIdleMemoryLimit: '768MB',
  // Well above what any test takes, so that a busy machine fails none.
  testTimeout: process.env.STEPPE_TEST_TIER === 'system' ? 900_000 : 300_000,
};
