import { expect, test } from '@jest/globals';
import { DENY_ALL_ACL } from '@steppe/acl';
import { ANONYMOUS_TOKEN, callerOfToken } from '@steppe/acl/internal';
import { sleep } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import type { ReceivedCall } from './api-call.js';
import { BodyBudget } from './body-budget.js';
import { BoundedCall } from './bounded-call.js';

const MIB = 1_024 * 1_024;

function setUp() {
  const clock = new SimClock();
  const budget = new BodyBudget();
  const open = ({ bytes = 1, count = 1, pauseMs = 0, accessorId = 'anonymous', isInteractive = false, url = '/' }) => {
    async function* chunks(): AsyncGenerator<Uint8Array> {
      for (let n = 0; n < count; n += 1) {
        if (pauseMs > 0) await sleep(clock, pauseMs);
        yield Buffer.alloc(bytes);
      }
    }
    const { signal } = new AbortController();
    const received: ReceivedCall = {
      id: '',
      method: 'PUT',
      url,
      token: undefined,
      header: () => '',
      hops: 0,
      signal,
      chunks,
    };
    const call = new BoundedCall(received, isInteractive, { clock, budget });
    call.chargeTo(callerOfToken({ ...ANONYMOUS_TOKEN, accessorId }, DENY_ALL_ACL));
    return call;
  };
  return { clock, open };
}

test.each([
  ['a stalled sender fails', { pauseMs: 61_000 }, 0, /minimum rate of 4 KiB\/s/],
  ['a trickle fails', { pauseMs: 5_000, count: 100 }, 0, /too slow/],
  ['a slow upload may take any time', { pauseMs: 50_000, bytes: MIB / 4, count: 200 }, 0, /done/],
  ['a slow handler does not count against the sender', { count: 3 }, 600_000, /done/],
  ['a session may pause', { pauseMs: 3_600_000, isInteractive: true }, 0, /done/],
])('%s', async (_name, sender, handlerMs, expected) => {
  const { clock, open } = setUp();
  const read = async (): Promise<string> => {
    for await (const _ of open(sender).bodyStream({ maxBytes: 1_024 * MIB })) await sleep(clock, handlerMs);
    return 'done';
  };
  const outcome = read().catch(String);
  await clock.advance(86_400_000);
  expect(await outcome).toMatch(expected);
});

test('anonymous callers that fill their budget block neither tokens nor small bodies', async () => {
  const { open } = setUp();
  const held = Array.from({ length: 32 }, () => open({ bytes: MIB }));
  await Promise.all(held.map((call) => call.body()));
  await expect(open({ bytes: MIB }).body()).rejects.toThrow('callers without a token is 32 MiB');
  expect(await open({ bytes: 65_536 }).body()).toHaveLength(65_536);
  expect(await open({ bytes: MIB, accessorId: 'a' }).body()).toHaveLength(MIB);
  held[0]?.release();
  expect(await open({ bytes: MIB }).body()).toHaveLength(MIB);
});

test('one token cannot take the budget of all', () => {
  const budget = new BodyBudget();
  budget.reserve('a', 128 * MIB);
  expect(() => budget.reserve('a', 1)).toThrow('one token is 128 MiB');
  budget.reserve('b', 64 * MIB);
  expect(() => budget.reserve('c', 1)).toThrow('all tokens is 192 MiB');
  budget.release('a', 128 * MIB);
  expect(() => budget.reserve('a', 128 * MIB)).not.toThrow();
});

test('limits paths, queries and bodies of unknown length', async () => {
  const { open } = setUp();
  const check = (path: number, query: number) => () =>
    open({ url: `${'/'.repeat(path)}?${'q'.repeat(query)}` }).checkUrl();
  expect(check(16_384, 65_536)).not.toThrow();
  expect(check(16_385, 0)).toThrow('path too long: the limit is 16 KiB');
  expect(check(1, 65_537)).toThrow('query too long: the limit is 64 KiB');
  await expect(open({ bytes: MIB, count: 2 }).body()).rejects.toThrow('the limit is 1 MiB');
});
