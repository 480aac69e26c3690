import { expect, test } from '@jest/globals';
import { setImmediate as settle } from 'node:timers/promises';
import { DownloadSlots } from './download-slots.js';

/** Starts downloads that never end. Owners are written as `namespace parent/job allocation task`. */
async function started(owners: readonly string[]): Promise<readonly string[]> {
  const slots = new DownloadSlots();
  const running: string[] = [];
  for (const owner of owners) {
    const [namespace = '', id = '', allocation = '', task = ''] = owner.split(' ');
    const job = { namespace, id, parentId: id.includes('/') ? id.slice(0, id.indexOf('/')) : '' };
    const download = (): Promise<void> => new Promise(() => void running.push(owner));
    void slots.run({ job, allocation, task }, download, new AbortController().signal);
  }
  await settle();
  return running;
}

const hundred = (owner: string): readonly string[] =>
  Array.from({ length: 100 }, (_, n) => owner.replaceAll('#', `${n}`));

test.each([
  ['a task', 'a web 1 app', 3, 'a web 1 proxy'],
  ['an allocation', 'a web 1 task#', 4, 'a web 2 app'],
  ['a job', 'a web # app', 6, 'a db x app'],
  ['the children of a job', 'a report/# # app', 6, 'a db x app'],
  ['a namespace', 'a job# # app', 12, 'b db x app'],
])('endless downloads of %s leave room for others', async (_, slow, limit, other) => {
  expect(await started([...hundred(slow), other])).toEqual([...hundred(slow).slice(0, limit), other]);
});

test('several jobs with many endless downloads leave room for another job', async () => {
  const slow = ['one', 'two', 'three', 'four'].flatMap((job) => hundred(`a ${job} ${job}# app`));
  expect(await started([...slow, 'a db x app'])).toContain('a db x app');
});

test('the node has a limit of its own', async () => {
  expect(await started(hundred('team# job # app'))).toHaveLength(16);
});
