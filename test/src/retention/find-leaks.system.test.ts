import { describe, expect, test } from '@jest/globals';
import { createTempDirectory, skipUnless } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '../kit/programs.js';
import { findLeaks } from './find-leaks.js';
import { installProbe } from './probed-program.js';

/** Examines a program that runs `work` for each signal. */
async function findProgramLeaks(setup: string, work: string): Promise<readonly string[]> {
  const directory = createTempDirectory();
  const file = join(directory, 'main.cjs');
  writeFileSync(
    file,
    `${setup}
    let done = 0;
    process.on('SIGUSR2', () => { ${work}; console.log('done ' + ++done); });
    setInterval(() => {}, 1e9);
    console.log('ready');`,
  );
  const probe = join(directory, 'planted.cjs');
  const program = runProgram(file, [], { runner: installProbe(probe) });
  let done = 0;
  try {
    await program.waitFor('ready');
    return await findLeaks([{ name: 'planted', pid: program.pid, probe }], 20, async (times) => {
      for (let i = 0; i < times; i += 1) {
        program.kill('SIGUSR2');
        await program.waitFor(`done ${(done += 1)}\n`);
      }
    });
  } finally {
    program.kill('SIGKILL');
    await program.exit;
  }
}

skipUnless(
  describe,
  process.platform === 'linux',
  'needs Linux',
)('the leak detector', () => {
  test('names leaked objects with their retainer, and leaked listeners, timers and descriptors', async () => {
    const leaks = await findProgramLeaks(
      `class Reply {}
      const registry = new (class Registry { replies = [] })();
      const { signal } = new AbortController();
      const ignore = () => {};`,
      `registry.replies.push(new Reply());
      process.on('planted', ignore);
      signal.addEventListener('abort', function onAbort() {});
      setTimeout(ignore, 1e9).unref();
      require('node:fs').openSync(__filename)`,
    );
    expect(leaks).toContainEqual(
      expect.stringMatching(/^planted: Reply grew by 20, 20, .* Registry\.replies > Array$/),
    );
    for (const kind of ['listeners for planted of process', 'onAbort()', 'Timeout', 'descriptors']) {
      expect(leaks).toContainEqual(expect.stringContaining(`planted: ${kind} grew by`));
    }
  });

  test('accepts garbage, a cache that fills for some rounds, and a listed buffer', async () => {
    const leaks = await findProgramLeaks(
      `const cache = [];
      const notes = new WeakMap();
      const tail = new (class LogTail { commits = [] })();`,
      `notes.set({}, new Date());
      cache[done % 60] = new Map();
      tail.commits.push({});
      notes.set(tail.commits.at(-1), new Set())`,
    );
    expect(leaks).toEqual([]);
  });
});
