import { describe } from '@jest/globals';
import { programOnPath, skipUnless } from '@steppe/testing';
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The Go installer does not necessarily put it on the path. */
const GO = programOnPath('go', ['/usr/local/go/bin']);
/** The first build with Go takes a minute of CPU time, so it runs only on request. */
const mayBuild = process.env['STEPPE_TEST_GO'] === '1';
/** Path of Go, if it may build programs. */
export const GO_THAT_BUILDS = mayBuild ? GO : undefined;
/** Whether to run the test suites of Nomad's clients, which are downloaded and take several minutes. */
const maySuites = process.env['STEPPE_TEST_CLIENTS'] === '1';
export const GO_FOR_SUITES = maySuites ? GO : undefined;
export const PYTHON_FOR_SUITES = maySuites ? programOnPath('python3') : undefined;
/** Path of Go, if its `pprof` can run; newer versions build that tool on first use. */
export const GO_WITH_PPROF = withPprof(GO);
/** The headless shell has the same engine, but does not build a browser window for each test. */
export const CHROMIUM = programOnPath('chromium-headless-shell') ?? programOnPath('chromium');

/** Declares a suite that needs a real program; without it, the suite is reported as skipped. */
export const describeWith = (program: string | undefined, reason: string): ((name: string, body: () => void) => void) =>
  skipUnless(describe, program !== undefined, reason);

function withPprof(go: string | undefined): string | undefined {
  if (go === undefined || mayBuild) return go;
  const tools = join(dirname(dirname(realpathSync(go))), 'pkg', 'tool');
  const isThere = existsSync(tools) && readdirSync(tools).some((target) => existsSync(join(tools, target, 'pprof')));
  return isThere ? go : undefined;
}
