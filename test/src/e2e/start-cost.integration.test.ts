import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory, skipUnless } from '@steppe/testing';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { finished, runProgram, steppePath } from '../kit/programs.js';

/** Reports what a program has loaded when it ends. The tag of code caches depends on V8's flags. */
const PROBE = `
  const session = new (require('node:inspector').Session)();
  const { cachedDataVersionTag } = require('node:v8');
  const tag = cachedDataVersionTag();
  const urls = [];
  session.connect();
  session.post('Debugger.enable');
  session.on('Debugger.scriptParsed', ({ params }) => urls.push(params.url));
  process.on('exit', () => {
    session.disconnect();
    console.log('\\nloaded', JSON.stringify({
      chunks: urls.filter((url) => url.endsWith('commands.pack')).length,
      modules: urls.filter((url) => url.endsWith('.mjs')).length,
      costly: urls.filter((url) => /^node:(child_process|crypto|http|tls)$/.test(url)),
      hasUndici: urls.some((url) => url.includes('undici')),
      hasSameFlags: tag === cachedDataVersionTag(),
    }));
  });`;

interface Loaded {
  readonly chunks: number;
  readonly modules: number;
  readonly costly: readonly string[];
  readonly hasSameFlags: boolean;
}

const directory = createTempDirectory();
const runner = [process.execPath, '--require', join(directory, 'probe.cjs')];
const cluster = new Cluster();
const agent = cluster.add({ isDev: true });
const loadedIn = (output: string): Loaded => JSON.parse(/^loaded (.*)$/m.exec(output)?.[1] ?? output) as Loaded;

beforeAll(async () => {
  writeFileSync(join(directory, 'probe.cjs'), PROBE);
  await cluster.start();
});
afterAll(() => cluster.stop());

test.each<[string, number, string[]]>([
  ['version', 15, []],
  ['job run -help', 18, []],
  ['node status', 30, ['node:http']],
  ['job status', 30, ['node:http']],
  ['server members', 30, ['node:http']],
  ['var list', 30, ['node:http']],
])('`%s` loads no ES module but the launcher, and at most %d chunks', async (command, most, costly) => {
  const environment = { NOMAD_ADDR: agent.url, STEPPE_EXTENSIONS: join(directory, 'unused.mjs') };
  const { code, text } = await finished(runProgram(steppePath, command.split(' '), { runner, environment }));
  expect({ code, ...loadedIn(text) }).toMatchObject({ code: 0, modules: 1, costly });
  expect(loadedIn(text).chunks).toBeGreaterThan(0);
  expect(loadedIn(text).chunks).toBeLessThanOrEqual(most);
});

const [, builder = process.version] = /COMPILED = \{"(\S+)/.exec(readFileSync(steppePath, 'utf8')) ?? [];
const testWithBuilder = skipUnless(test, builder === process.version, 'another Node.js has built the bundle');

testWithBuilder(
  'a command takes its compiled code from the pack, and runs without it if V8 has other flags',
  async () => {
    const probe = join(directory, 'cache.cjs');
    writeFileSync(
      probe,
      "globalThis[Symbol.for('steppe.onChunk')] = ({ id, script }) => id || console.log(script.cachedDataRejected);",
    );
    const run = (...flags: string[]) =>
      finished(
        runProgram(steppePath, ['version'], {
          runner: [process.execPath, ...flags, '--require', probe],
          environment: { NODE_OPTIONS: '' },
        }),
      );
    expect(await run()).toEqual({ code: 0, text: expect.stringMatching(/^false\n./) });
    expect(await run('--no-opt')).toEqual({ code: 0, text: expect.stringMatching(/^true\n./) });
  },
);

test('a truncated pack of commands is named', async () => {
  copyFileSync(steppePath, join(directory, 'main.mjs'));
  const pack = readFileSync(join(dirname(steppePath), 'commands.pack'));
  writeFileSync(join(directory, 'commands.pack'), pack.subarray(0, 100));
  expect(await finished(runProgram(join(directory, 'main.mjs'), ['version']))).toEqual({
    code: 1,
    text: expect.stringContaining(`${directory}/commands.pack is incomplete`),
  });
});

test('an agent does not use the pack, and runs with the default growth of the young generation', async () => {
  const probed = await cluster.add({ isDev: true, runner }).start();
  const { program } = probed;
  await probed.stop();
  expect(loadedIn(program.output)).toMatchObject({ chunks: 0, hasSameFlags: true });
});

test('a worker loads no undici, and runs with the default growth of the young generation', async () => {
  const probed = await cluster.addWorker({ servers: [], runner }).start();
  const { program } = probed;
  await probed.stop();
  expect(loadedIn(program.output)).toMatchObject({ hasUndici: false, hasSameFlags: true });
});
