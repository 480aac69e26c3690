import { expect, test } from '@jest/globals';
import { abortable } from '@steppe/runtime/internal';
import { createTempDirectory, SimClock } from '@steppe/testing';
import { hash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createUploadFetcher } from './upload-fetcher.js';

/** Each server sends its name. */
function fetchFrom(...servers: string[]) {
  const [directory, clock] = [createTempDirectory(), new SimClock()];
  async function* read(server: string, _: unknown, signal: AbortSignal) {
    yield Buffer.from(server);
    if (server === 'dying') throw new Error('connection lost');
    if (server !== 'silent') return;
    await clock.advance(60_000);
    await abortable(new Promise(() => undefined), signal);
  }
  const done = createUploadFetcher(
    { servers: () => servers, read },
    clock,
  )({
    digest: `sha256:${hash('sha256', 'good')}`,
    allocation: { id: 'a', allocModifyIndex: 1 },
    path: join(directory, 'file'),
    signal: new AbortController().signal,
  });
  return { directory, done };
}

test('tries each server until one sends the right content', async () => {
  const { directory, done } = fetchFrom('wrong', 'dying', 'silent', 'good');
  await done;
  expect(readFileSync(join(directory, 'file'), 'utf8')).toBe('good');
});

test('names all failures, and leaves no file', async () => {
  const { directory, done } = fetchFrom('wrong', 'dying', 'silent');
  await expect(done).rejects.toThrow(/is corrupt: .*; connection lost; a server sent nothing for 60 seconds/);
  expect(readdirSync(directory)).toEqual([]);
});
