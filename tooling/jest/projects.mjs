// Defines how test files are loaded. Turbo, editors and mutation runs all use these projects, so a test gives one result in all.
import { basename } from 'node:path';
import { ROOT } from './bundle-stamps.mjs';
import { partOf, patternOfFiles, testPattern } from './tiers.mjs';

/** Turbo hides these variables from tests, and they would point the code under test at a developer's own servers. */
const HIDDEN_VARIABLES =
  /^(?:(?:NOMAD|VAULT|CONSUL|RESTIC|AWS|OTEL)_|STEPPE_(?!TEST_|ON_FAILURE|SYSTEM_FILES)|(?:https?|all|no)_proxy$)/i;

/** Sets the environment variables that all tests inherit. */
export function prepareEnvironment() {
  for (const name of Object.keys(process.env)) if (HIDDEN_VARIABLES.test(name)) delete process.env[name];
  // Agents under test must not find the container engine of this machine. Tests of containers start their own.
  process.env.DOCKER_HOST = 'unix:///nonexistent/docker.sock';
  process.env.CONTAINER_HOST = 'unix:///nonexistent/podman.sock';
  // Test files share some data, which must not outlast an edit of the sources.
  process.env.JEST_RUN_ID = crypto.randomUUID();
  // pnpm's launcher sets this, which would let programs under test load packages that they have not installed.
  delete process.env.NODE_PATH;
}

const bundlePaths = (entry) =>
  ['packages', 'apps'].map((parent) => `<rootDir>/${parent}/$1/.cache/prebundled/${entry}.mjs`);

/**
 * Creates the project that loads one package from its sources, and the others from the bundles of `prebundle.mjs`.
 * @param {string} directory - the package, relative to the root
 * @param {string} part - a tier, a selection or `docs`
 * @param {{ files?: readonly string[], unbundled?: readonly string[] }} options - `files` limits the tests, and `unbundled` has
 * the directories of further packages to load from their sources
 */
export function createProject(directory, part, { files, unbundled = [] } = {}) {
  const names = [directory, ...unbundled].map((path) => basename(path));
  const other = `^@steppe/(?!(?:${names.join('|')})(?:/|$))([\\w-]+)`;
  return {
    id: `${basename(directory)}.${part}`,
    rootDir: ROOT,
    roots: [`<rootDir>/${directory}/src`],
    testRegex: files === undefined ? testPattern(part) : patternOfFiles(files),
    cacheDirectory: '<rootDir>/.cache/jest',
    runner: '<rootDir>/tooling/jest/runner.mjs',
    ...(['unit', 'integration', 'docs'].includes(part) && { runtime: '<rootDir>/tooling/jest/sharing-runtime.mjs' }),
    testRunner: '<rootDir>/tooling/jest/timed-circus.mjs',
    testEnvironment: '<rootDir>/tooling/jest/environment.mjs',
    testEnvironmentOptions: { customExportConditions: ['@steppe/source', 'node', 'node-addons'] },
    setupFilesAfterEnv: ['<rootDir>/tooling/jest/setup.mjs'],
    extensionsToTreatAsEsm: ['.ts'],
    transform: { '\\.c?ts$': '<rootDir>/tooling/jest/transformer.mjs' },
    coveragePathIgnorePatterns: ['/node_modules/', '/\\.cache/prebundled/'],
    moduleNameMapper: {
      '^fast-check$': '<rootDir>/tooling/jest/seeded-fast-check.mjs',
      ...(part === 'integration' && { '/programs/ingress-controller$': '<rootDir>/tooling/jest/empty-program.mjs' }),
      '^(\\.{1,2}/.*)\\.js$': '$1',
      '^(\\.{1,2}/.*)\\.cjs$': ['$1.cts', '$1.cjs'],
      [`${other}$`]: bundlePaths('index'),
      [`${other}/([\\w-]+)$`]: bundlePaths('$2'),
      [`${other}/(?!programs/)([\\w-]+)/([\\w-]+)$`]: bundlePaths('$2.$3'),
      '^inversify$': '<rootDir>/.cache/prebundled/inversify.mjs',
    },
  };
}

/** The directory of the package that has a file below its `src`. */
export const packageOf = (file) => file.slice(0, file.indexOf('/src/'));

/**
 * Creates only the projects that these test files belong to, because each project adds to the time that Jest needs to start.
 * @param {readonly string[]} files - relative to the root
 * @param {readonly string[]} unbundled
 */
export function createProjectsFor(files, unbundled = []) {
  const projects = files.map((file) => createProject(packageOf(file), partOf(file), { unbundled }));
  return [...new Map(projects.map((project) => [project.id, project])).values()];
}
