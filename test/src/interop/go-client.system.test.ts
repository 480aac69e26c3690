// @needs registry
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { BuiltAgent } from '../kit/built-agent.js';
import { startBuiltAgent } from '../kit/cluster.js';
import { describeWith, GO_THAT_BUILDS as GO } from './describe-with-program.js';
import { runToEnd } from './run-to-end.js';

const program = fileURLToPath(new URL('../../go-client', import.meta.url));
const directory = createTempDirectory();

const ENVIRONMENT = { ...process.env, GOTOOLCHAIN: 'local', GOFLAGS: '-mod=readonly' };
const MODULES_WAIT_MS = 30_000;

/** Path of Go, if it is new enough and the client module is available. */
function goWithClient(): string | undefined {
  if (GO === undefined) return undefined;
  const options = { cwd: program, env: ENVIRONMENT, timeout: MODULES_WAIT_MS };
  return spawnSync(GO, ['mod', 'download'], options).status === 0 ? GO : undefined;
}

/** Names of the tests, read from the Go files so that none is missing. */
const TESTS = readdirSync(program)
  .filter((name) => name.endsWith('_test.go'))
  .flatMap((name) => [...readFileSync(join(program, name), 'utf8').matchAll(/^func (Test\w+)/gm)])
  .map(([, name = '']) => name);

describeWith(goWithClient(), 'needs STEPPE_TEST_GO=1 and Go')('the official Go client of the API', () => {
  const tests = join(directory, 'client.test');
  let open: BuiltAgent;
  let closed: BuiltAgent;
  beforeAll(async () => {
    const config = join(directory, 'closed.hcl');
    writeFileSync(config, 'acl { enabled = true }\nserver { encrypt = "cg8StVXbQJ0gPvMd9o7yrg==" }\n');
    const [built, ...agents] = await Promise.all([
      runToEnd(GO ?? '', ['test', '-c', '-o', tests, '.'], { cwd: program, env: ENVIRONMENT }),
      startBuiltAgent(),
      startBuiltAgent(`-config=${config}`),
    ]);
    [open, closed] = agents;
    expect(built).toEqual({ text: '', code: 0 });
  });
  afterAll(async () => {
    for (const { program } of [open, closed]) program.kill('SIGINT');
    await Promise.all([open, closed].map(({ program }) => program.exit));
  });

  test.each(TESTS)('%s', async (name) => {
    const { text, code } = await runToEnd(tests, [`-test.run=^${name}$`, '-test.v'], {
      cwd: program,
      env: { PATH: process.env['PATH'], NOMAD_ADDR: open.url, STEPPE_ACL_ADDR: closed.url },
    });
    expect([code, code === 0 ? '' : text]).toEqual([0, '']);
    expect(text).toContain(`--- PASS: ${name}`);
  });
});
