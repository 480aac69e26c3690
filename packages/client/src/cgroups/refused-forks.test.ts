import { expect, test } from '@jest/globals';
import { createTempDirectory, SimClock } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findContainerPidsCgroup, pidsCgroup, watchRefusedForks } from './refused-forks.js';

const OWN = 'Reached the limit of 8 processes and threads';
const SHARED = 'Reached a limit on processes and threads that the task shares with others';

test.each([
  [{}, []],
  [{ events: 'max 0', max: '8', peak: '8' }, []],
  [{ events: 'max 10', max: '8', peak: '8' }, [OWN]],
  [{ events: 'max 1', max: '8', peak: '3' }, [SHARED]],
  [{ events: 'max 1', max: 'max' }, [SHARED]],
  [{ events: 'max 1', max: '8' }, [`${OWN}, or one that the task shares with others`]],
])('a cgroup with %j is reported as %j', async (files, expected) => {
  const [cgroup, clock] = [createTempDirectory(), new SimClock()];
  const messages: string[] = [];
  watchRefusedForks(cgroup, { clock, report: (message) => void messages.push(message) });
  for (const [name, text] of Object.entries<string>(files)) writeFileSync(join(cgroup, `pids.${name}`), `${text}\n`);
  await clock.advance(60_000);
  expect(messages).toEqual(expected);
});

test('a task of an earlier release and a container of another machine have no cgroup to watch', () => {
  expect(pidsCgroup({ version: 1, folders: ['/c/freezer/nomad/a.web'] })).toBeUndefined();
  expect(findContainerPidsCgroup('remote-container', process.pid)).toBeUndefined();
});
