import { expect, test } from '@jest/globals';
import { EncodedLists } from './encoded-lists.js';

test('keeps the lists that are in use, but not those of every job that was ever asked for', async () => {
  const lists = new EncodedLists();
  const read: string[] = [];
  const ask = async (job: string) =>
    lists.encoded({ query: [job], version: 1, pretty: false }, function* () {
      read.push(job);
      yield;
      return { length: 0, nextToken: undefined, itemAt: () => ({}) };
    });
  await ask('old');
  for (let at = 0; at < 300; at += 1) for (const job of ['watched', `job-${at}`]) await ask(job);
  await ask('old');
  expect(read.filter((job) => !job.startsWith('job-'))).toEqual(['old', 'watched', 'old']);
});
