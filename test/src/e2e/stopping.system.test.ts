import { expect, test } from '@jest/globals';
import { createTempDirectory, killProcessesIn, Program } from '@steppe/testing';
import { join } from 'node:path';
import { finished } from '../kit/programs.js';
import { root } from '../workspace/workspace-dirs.js';

test('a program ends by itself after it has stopped agents that were starting, or starting tasks', async () => {
  const directory = createTempDirectory();
  const program = new Program(join(root, 'test/dist/e2e/stopping-program.js'), [join(root, 'apps'), directory]);
  try {
    expect(await finished(program)).toEqual({ code: 0, text: 'stopped\n' });
  } finally {
    program.kill('SIGKILL');
    killProcessesIn(directory);
  }
});
