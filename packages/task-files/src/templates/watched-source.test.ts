import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { TaskApi, TaskApiReply } from '@steppe/client';
import { SeededRandom, SimClock } from '@steppe/testing';
import { ExampleApi } from '../testing/example-api.js';
import { watchSource } from './watched-source.js';

type Reader = Pick<TaskApi, 'get'>;

let clock: SimClock;
let end: AbortController;
let heard: unknown[];
beforeEach(() => {
  clock = new SimClock();
  end = new AbortController();
  heard = [];
});
afterEach(() => end.abort());

/** Follows `/v1/x`, and writes down what it learns. */
function watch(api: Reader, { mayBlock = true } = {}): void {
  const listener = {
    answered: (body: unknown) => heard.push(body),
    failed: (reason: string, attempts: number) => heard.push(`${reason}, ${attempts}`),
  };
  void watchSource('/v1/x?namespace=default', listener, {
    api,
    share: { query: (send) => send(), blockingQuery: async (send) => (mayBlock ? send() : undefined) },
    clock,
    random: new SeededRandom(1),
    retry: { backoffMs: 250, maxBackoffMs: 1_000 },
    waitMs: 60_000,
    token: () => 'token of the task',
    signal: end.signal,
  });
}

/** Answers each request with the next of these replies, and then no more. */
function scripted(...replies: readonly Partial<TaskApiReply>[]): Reader & { readonly urls: readonly string[] } {
  const left = [...replies];
  const urls: string[] = [];
  return {
    urls,
    get: (url) => {
      urls.push(url);
      const reply = left.shift();
      if (reply === undefined) return new Promise(() => undefined);
      return Promise.resolve({ status: 200, index: 5, body: 'null', ...reply });
    },
  };
}

describe('a watched source', () => {
  test('is read once, and again only when it has changed', async () => {
    const api = new ExampleApi();
    api.set('/v1/x', 'one');
    watch(api);
    await clock.advance(600_000);
    expect(heard).toEqual(['one']);
    expect(api.requests).toEqual([
      '/v1/x?namespace=default&stale',
      '/v1/x?namespace=default&stale&index=11&wait=60000ms',
    ]);
    api.set('/v1/x', 'two');
    await clock.advance(0);
    api.set('/v1/x', undefined);
    await clock.advance(0);
    expect(heard).toEqual(['one', 'two', undefined]);
  });

  test('is not reported again when a request has waited in vain', async () => {
    const api = scripted({ body: '"one"' }, { body: '"one"' }, { body: '"two"', index: 6 });
    watch(api);
    await clock.advance(0);
    expect(heard).toEqual(['one', 'two']);
  });

  test('is asked less and less often while servers fail, and followed again afterwards', async () => {
    const api = new ExampleApi();
    api.fail('no servers');
    watch(api);
    await clock.advance(10_000);
    const { length } = heard;
    expect(heard.slice(0, 3)).toEqual(['no servers, 1', 'no servers, 2', 'no servers, 3']);
    expect(length).toBeGreaterThan(8);
    expect(length).toBeLessThan(14);
    api.problem = undefined;
    api.set('/v1/x', 'one');
    await clock.advance(2_000);
    expect(heard.slice(length)).toEqual(['one']);
    api.fail('gone');
    await clock.advance(0);
    expect(heard.at(-1)).toBe('gone, 1');
  });

  test('counts refusals as failures, with the reason of the server', async () => {
    watch(scripted({ status: 403, body: 'Permission denied' }, { status: 500, body: '' }));
    await clock.advance(2_000);
    expect(heard).toEqual(['Permission denied, 1', 'status 500, 2']);
  });

  test('is reported at once when the servers have been restored from an older state', async () => {
    const api = scripted({ body: '"new"', index: 50 }, { body: '"old"', index: 7 });
    watch(api);
    await clock.advance(0);
    expect(heard).toEqual(['new', 'old']);
    await clock.advance(5_000);
    expect(api.urls.at(-1)).toBe('/v1/x?namespace=default&stale&index=7&wait=60000ms');
  });

  test('without an index is reported at once, and read again after a pause', async () => {
    const api = scripted({ body: '"one"', index: 0 }, { body: '"two"', index: 0 });
    watch(api);
    await clock.advance(0);
    expect(heard).toEqual(['one']);
    expect(api.urls).toHaveLength(1);
    await clock.advance(2_000);
    expect(heard).toEqual(['one', 'two']);
  });

  test('is left alone when the signal is aborted', async () => {
    const api = new ExampleApi();
    watch(api);
    await clock.advance(0);
    end.abort();
    api.set('/v1/x', 'late');
    await clock.advance(60_000);
    expect(heard).toEqual([undefined]);
    expect(clock.pending).toBe(0);
  });
});

test('a source is polled while its job has no blocking query left', async () => {
  const api = new ExampleApi();
  api.set('/v1/x', 'first');
  watch(api, { mayBlock: false });
  await clock.advance(45_000);
  api.set('/v1/x', 'second');
  await clock.advance(15_000);
  expect(heard).toEqual(['first', 'second']);
  expect(api.requests).toEqual(Array(3).fill('/v1/x?namespace=default&stale'));
});
