// Jest's configuration for a mutation run: the usual projects, with the mutated packages loaded from their instrumented sources.
import { ROOT } from '../jest/bundle-stamps.mjs';
import { createProjectsFor, packageOf, prepareEnvironment } from '../jest/projects.mjs';
import { plan } from './plan.mjs';

prepareEnvironment();
const mutatedPackages = [...new Set(Object.keys(plan.instrumented).map(packageOf))];

export default {
  rootDir: ROOT,
  projects: createProjectsFor(Object.values(plan.tests).flat(), mutatedPackages).map((project) => ({
    ...project,
    runner: '<rootDir>/tooling/mutation/runner.mjs',
    testEnvironment: '<rootDir>/tooling/mutation/environment.mjs',
    transform: { '\\.c?ts$': '<rootDir>/tooling/mutation/transformer.mjs' },
  })),
  globalSetup: '<rootDir>/tooling/jest/refresh-bundles.mjs',
  reporters: [],
};
