import { beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { execFile } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { promisify } from 'node:util';
import { bundleProgram } from '../testing/bundle-program.js';
import { decodeProfile } from '../testing/decode-profile.js';

const run = promisify(execFile);

interface Outcome {
  readonly profile?: string;
  readonly code?: string;
  readonly message?: string;
  readonly warnings: readonly string[];
}

let directory: string;
let bundle: string;

beforeAll(async () => {
  directory = createTempDirectory();
  bundle = await bundleProgram('profiled-program', directory);
});

const runProgram = async (...flags: string[]): Promise<Outcome> => {
  const { stdout } = await run(process.execPath, [...flags, '--no-warnings', bundle], { maxBuffer: 16_777_216 });
  return JSON.parse(stdout) as Outcome;
};

describe('a program built with source maps', () => {
  test.each([
    ['source maps loaded by Node.js', ['--enable-source-maps']],
    ['the source map beside the script', []],
  ])('frames show the TypeScript sources with %s', async (_, flags) => {
    const { profile = '' } = await runProgram(...flags);
    const stacks = decodeProfile(Buffer.from(profile, 'base64')).samples.flatMap(({ stack }) => stack);
    const hot = stacks.filter((place) => place.startsWith('burnInHotFunction '));
    expect(hot.length).toBeGreaterThan(0);
    for (const place of hot) expect(place).toMatch(/\/src\/testing\/test-profiler\.ts:\d+$/);
    // Lines of the function in the source, not in the bundle.
    const lines = hot.map((place) => Number(/\d+$/.exec(place)?.[0]));
    expect(Math.max(...lines)).toBeLessThan(60);
  });

  test('reports a clear error under the permission model, and the program continues', async () => {
    const { code, message, warnings } = await runProgram('--experimental-permission', '--allow-fs-read=*');
    expect(code).toBe('PROFILING_UNAVAILABLE');
    expect(message).toBe('profiling is not available: Access to this API has been restricted');
    expect(warnings).toContain('heap profiles are not available');
  });

  test('frames show the built files without a source map', async () => {
    await rm(`${bundle}.map`);
    const { profile = '' } = await runProgram();
    const stacks = decodeProfile(Buffer.from(profile, 'base64')).samples.flatMap(({ stack }) => stack);
    expect(stacks.join('\n')).toMatch(/burnInHotFunction \/\S+\/profiled-program\.mjs:\d+/);
  });
});

test('a worker thread takes each kind of profile', async () => {
  const { stdout } = await run(process.execPath, [await bundleProgram('worker-program', directory)], {
    maxBuffer: 16_777_216,
  });
  const [threads, heap, cpu, allocs, trace] = JSON.parse(stdout) as string[];
  expect(threads).toContain('worker 1');
  for (const profile of [heap, cpu, allocs]) expect(profile).toMatch(/\bwork\b/);
  expect(trace).toContain('"traceEvents":[{');
});
