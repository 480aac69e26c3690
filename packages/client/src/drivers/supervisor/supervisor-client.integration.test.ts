import { beforeEach, expect, jest, test } from '@jest/globals';
import { SystemClock } from '@steppe/runtime';
import { createTempDirectory, Program } from '@steppe/testing';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { SupervisorClient } from './supervisor-client.js';

const PROGRAM = fileURLToPath(new URL('../../../dist/drivers/supervisor/task-supervisor.js', import.meta.url));

let directory: string;
beforeEach(() => {
  directory = createTempDirectory();
});

test('drivers that need the supervisor at the same time start only one', async () => {
  const program = jest.fn(() => PROGRAM);
  const clients = [1, 2, 3].map(() => new SupervisorClient(directory, { clock: new SystemClock(), program }));
  const exits = await Promise.all(clients.map((client) => client.exit(join(directory, 'task'), 'unknown')));
  expect(exits).toMatchObject(clients.map(() => ({ exitCode: -1 })));
  expect(program).toHaveBeenCalledTimes(1);
});

test('a supervisor exits if its agent has stopped before connecting', async () => {
  expect(await new Program(PROGRAM, [directory]).exit).toBe(0);
});
