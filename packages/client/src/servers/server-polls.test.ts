import { expect, test } from '@jest/globals';
import { sleep } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import { FixedRandom } from '../testing/fixed-random.js';
import { ServerCaller } from './server-caller.js';
import { ServerList } from './server-list.js';

const WAIT_MS = 300_000;

function startPoll() {
  const [clock, random, abort] = [new SimClock(), new FixedRandom(0.999_999), new AbortController()];
  const servers = new ServerList({ random });
  servers.replace(['a', 'b']);
  const asked: string[] = [];
  const reply = new ServerCaller({ holdTimeoutMs: 5_000 }, { servers, clock, random }).poll(async (server, options) => {
    asked.push(server);
    await sleep(clock, WAIT_MS, options);
    return server;
  }, abort);
  return { clock, servers, asked, reply, abort };
}

test('a blocking query follows the node to another server', async () => {
  const { clock, servers, asked, reply } = startPoll();
  servers.failed('a');
  await clock.advance(5_000);
  expect([asked, servers.first]).toEqual([['a', 'b'], 'b']);
  await clock.advance(WAIT_MS);
  expect([await reply, clock.pending]).toEqual(['b', 0]);
});

test('a brief switch does not restart it', async () => {
  const { clock, servers, asked, reply } = startPoll();
  servers.failed('a');
  await clock.advance(1_000);
  servers.failed('b');
  await clock.advance(WAIT_MS);
  expect([await reply, asked]).toEqual(['a', ['a']]);
});

test('it ends with its signal and leaves no timer', async () => {
  const { clock, servers, reply, abort } = startPoll();
  servers.failed('a');
  abort.abort(new Error('stopping'));
  await expect(reply).rejects.toThrow('stopping');
  expect(clock.pending).toBe(0);
});
