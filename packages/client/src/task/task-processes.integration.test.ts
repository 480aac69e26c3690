import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { TaskProcessesImpl } from './task-processes.js';

/** No process has this ID, which is above the largest `pid_max`. */
const ENDED_PID = 2 ** 22 + 1;
const TRACE = { allocId: 'a1', taskName: 'web', handle: { pid: ENDED_PID } };

test('an environment that cannot be read blocks nothing, and is no evidence that a task has ended', async () => {
  const file = `${process.ppid}/environ`;
  const directory = writeFiles(createTempDirectory(), { [file]: '' });
  // Opening a pipe without a writer blocks, as reading from a process on a stalled disk does.
  rmSync(join(directory, file));
  execFileSync('mkfifo', [join(directory, file)]);
  expect(await new TaskProcessesImpl(TRACE, { directory, timeoutMs: 200 }).check()).toBe('unknown');

  const checkWith = (environment: string): Promise<string> => {
    rmSync(join(directory, file));
    writeFiles(directory, { [file]: environment });
    return new TaskProcessesImpl(TRACE, { directory, timeoutMs: Infinity }).check();
  };
  expect(await checkWith('NOMAD_ALLOC_ID=a1\0NOMAD_TASK_NAME=web\0')).toBe('running');
  expect(await checkWith('NOMAD_ALLOC_ID=a1\0NOMAD_TASK_NAME=other\0')).toBe('ended');
});
