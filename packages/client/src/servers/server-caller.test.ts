import { describe, expect, jest, test } from '@jest/globals';
import { EVICTION_REFUSAL } from '@steppe/domain/internal';
import { SeededRandom, SimClock } from '@steppe/testing';
import { SteppeError } from '@steppe/values';
import { FixedRandom } from '../testing/fixed-random.js';
import { ServerCaller } from './server-caller.js';
import { ServerList } from './server-list.js';

const create = (...addresses: readonly string[]) => {
  const clock = new SimClock();
  const servers = new ServerList({ random: new FixedRandom(0.999_999) });
  servers.replace(addresses);
  const caller = new ServerCaller({ holdTimeoutMs: 5_000 }, { servers, clock, random: new SeededRandom(1) });
  const abort = new AbortController();
  return { abort, caller, clock, servers };
};

describe('calling a server', () => {
  test('calls the first server and keeps it', async () => {
    const { abort, caller, servers } = create('a', 'b');
    await expect(caller.call((server) => Promise.resolve(`hello ${server}`), abort)).resolves.toBe('hello a');
    expect(servers.first).toBe('a');
  });

  test('moves a failed server to the end and does not retry a write', async () => {
    const { abort, caller, servers } = create('a', 'b');
    const perform = jest.fn(() => Promise.reject(new Error('connection reset')));
    await expect(caller.call(perform, abort)).rejects.toThrow('connection reset');
    expect(perform).toHaveBeenCalledTimes(1);
    expect(servers.all()).toEqual(['b', 'a']);
  });

  const unreachable = (address: string, wasSent: boolean) =>
    new SteppeError({ code: 'RPC_UNREACHABLE', address, wasSent }, `dial tcp ${address}: connect: connection refused`);

  test('skips an unreachable server at once, even for writes', async () => {
    const { abort, caller, servers } = create('a', 'b', 'c');
    const asked: string[] = [];
    const reply = await caller.call((server) => {
      asked.push(server);
      if (server === 'a') throw unreachable(server, false);
      if (server === 'b') {
        throw new SteppeError(
          { code: 'RPC_PEER_REFUSED', address: server, reason: 'key' },
          'rpc: b: it refused this agent',
        );
      }
      return Promise.resolve(server);
    }, abort);
    expect([reply, asked, servers.first]).toEqual(['c', ['a', 'b', 'c'], 'c']);
  });

  test('tries each server once if none is reachable', async () => {
    const { abort, caller } = create('a', 'b');
    const perform = jest.fn((server: string) => Promise.reject(unreachable(server, false)));
    await expect(caller.call(perform, abort)).rejects.toThrow('dial tcp b: connect: connection refused');
    expect(perform).toHaveBeenCalledTimes(2);
  });

  test.each([
    new SteppeError({ code: 'RPC_PEER_REFUSED', address: 'a', reason: 'key' }, 'it refused this agent'),
    new SteppeError({ code: 'RPC_UNREACHABLE', address: 'a', wasSent: false }, `refused (${EVICTION_REFUSAL})`),
  ])('reports a refusal instead of a later server that is silent: $code', async (refusal) => {
    const { abort, caller } = create('a', 'b');
    const perform = (server: string) => Promise.reject(server === 'a' ? refusal : unreachable(server, false));
    await expect(caller.call(perform, abort)).rejects.toBe(refusal);
  });

  test('does not send a request to another server once it was sent', async () => {
    const { abort, caller } = create('a', 'b');
    const perform = jest.fn((server: string) => Promise.reject(unreachable(server, true)));
    await expect(caller.call(perform, abort)).rejects.toMatchObject({ code: 'RPC_UNREACHABLE' });
    expect(perform).toHaveBeenCalledTimes(1);
  });

  test('keeps a server that does not know the node', async () => {
    const { abort, caller, servers } = create('a', 'b');
    await expect(caller.call(() => Promise.reject(new Error('rpc error: node not found')), abort)).rejects.toThrow();
    expect(servers.first).toBe('a');
  });

  test('retries one server after another with short delays while there is no leader', async () => {
    const { abort, caller, clock } = create('a', 'b');
    const asked: string[] = [];
    const reply = caller.call((server) => {
      asked.push(server);
      return asked.length < 4 ? Promise.reject(new Error('No cluster leader')) : Promise.resolve('done');
    }, abort);
    await clock.advance((3 * 5_000) / 16);
    await expect(reply).resolves.toBe('done');
    expect(asked).toEqual(['a', 'b', 'a', 'b']);
  });

  test('fails if there is no leader for too long', async () => {
    const { abort, caller, clock } = create('a');
    const perform = jest.fn(() => Promise.reject(new Error('No cluster leader')));
    const outcome = caller.call(perform, abort).catch((error: unknown) => error);
    await clock.advance(5_000 + 5_000 / 16);
    await expect(outcome).resolves.toMatchObject({ message: 'No cluster leader' });
    expect(perform.mock.calls.length).toBeGreaterThan(16);
    expect(clock.pending).toBe(0);
  });

  test('stops retrying when the runtime stops', async () => {
    const { abort, caller, clock } = create('a');
    const outcome = caller.call(() => Promise.reject(new Error('No cluster leader')), abort).catch(String);
    await clock.advance(10);
    abort.abort(new Error('stopping'));
    await expect(outcome).resolves.toBe('Error: stopping');
    expect(clock.pending).toBe(0);
  });

  test('fails if no servers are known', async () => {
    const { abort, caller } = create();
    await expect(caller.call(() => Promise.resolve(1), abort)).rejects.toMatchObject({
      code: 'CLIENT_SERVERS_UNKNOWN',
      message: 'no servers',
    });
  });
});
