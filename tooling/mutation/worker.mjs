// The process of a `TrialWorker`. It runs one test file for each message, with at most one mutant switched on.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { switches } from './environment.mjs';

const require = createRequire(import.meta.url);
const jestWorker = require(join(require.resolve('jest-runner'), '../testWorker.js'));
const knownProjects = new Set();

process.on('disconnect', () => process.kill(-process.pid, 'SIGKILL'));
process.on('message', (trial) => void runTrial(trial));

async function runTrial({ path, config, serializableModuleMap, globalConfig, activeMutant, hitLimit, waitMs }) {
  if (!knownProjects.has(config.id))
    await jestWorker.setup({ serializableResolvers: [{ config, serializableModuleMap }] });
  knownProjects.add(config.id);
  Object.assign(switches, { activeMutant, hitLimit, waitMs, hitCount: 0, currentTestId: 'file' });
  const coverage = switches.mutantCoverage;
  coverage.perTest = {};
  const failure = await jestWorker.worker({ path, config, globalConfig, context: {} }).then(
    (result) => (result.numFailingTests > 0 || result.testExecError ? (result.failureMessage ?? 'failed') : undefined),
    (error) => error.stack ?? error.message,
  );
  const hits = coverage.perTest.file ?? {};
  process.send({ failure, hits, staticHits: coverage.static, heapBytes: process.memoryUsage().heapUsed });
}
