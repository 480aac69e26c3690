import { describe, expect, test } from '@jest/globals';
import { ApiClient } from '@steppe/api';
import { sleep } from '@steppe/runtime';
import { SeededRandom, SimClock } from '@steppe/runtime/simulation';
import { tryLock, type HeldLock } from './held-lock.js';
import { guardCommand, type CommandExit } from './lock-guard-program.js';

const TTL = 10_000;
const NEVER = 1e9;

/** The fate of one request. */
interface Trip {
  readonly outMs?: number;
  readonly backMs?: number;
  /** Answers in place of the server. */
  readonly status?: number;
}

/** A holder, its guard and a server, in simulated time. The command ignores SIGTERM. */
function simulate(tripAt: (ms: number) => Trip, maxRetry = Number.POSITIVE_INFINITY) {
  const clock = new SimClock();
  const zero = clock.monotonic();
  const now = (): number => clock.monotonic() - zero;
  const world = {
    leaseUntil: 0,
    signals: {} as Record<string, number>,
    isRunning: false,
    isPaused: false,
    ranUnlocked: false,
    requestSignals: [] as (AbortSignal | undefined)[],
  };
  const client = new ApiClient({
    retries: 0,
    transport: {
      open: () => Promise.reject(new Error('no sockets')),
      send: async ({ signal }) => {
        world.requestSignals.push(signal);
        const { outMs = 0, backMs = 0, status: forced } = tripAt(now());
        await sleep(clock, outMs);
        const status = forced ?? (world.leaseUntil === 0 || now() < world.leaseUntil ? 200 : 409);
        if (status === 200) world.leaseUntil = now() + 2 * TTL;
        await sleep(clock, backMs, signal === undefined ? {} : { signal });
        async function* body(): AsyncGenerator<Uint8Array> {
          yield Buffer.from('{"Lock":{"ID":"x","TTL":"10s"}}');
        }
        return { status, header: () => null, body: body() };
      },
    },
  });
  const ended = new AbortController();
  let exit: CommandExit | undefined;
  const obey = guardCommand({
    clock,
    spawn: (_, onExit) => {
      world.isRunning = true;
      return (signal) => {
        if (signal !== 0) world.signals[signal] ??= Math.round(now());
        if (signal !== 'SIGKILL') return world.isRunning;
        world.isRunning = false;
        clock.setTimer(0, () => onExit({ signal }));
        return true;
      };
    },
    onEnd: (given) => {
      exit = given;
      ended.abort();
    },
  });
  const run = async (): Promise<string | undefined> => {
    const target = { path: 'a' };
    const held = (await tryLock({ client, clock, target, maxRetry }, {})) as HeldLock;
    const lost = await held.confirm(ended.signal);
    if (lost !== undefined) return lost;
    obey({ kind: 'start', command: { program: '', args: [], env: {} }, deadlines: held.deadlines });
    const reason = await held.keep(
      ended.signal,
      (deadlines) => void (world.isPaused || obey({ kind: 'extend', deadlines })),
    );
    if (!world.isPaused) obey({ kind: 'end' });
    return reason;
  };
  const lost = run();
  const pass = async (ms: number): Promise<void> => {
    for (let left = ms; left > 0; left -= 500) {
      await clock.advance(500);
      world.ranUnlocked ||= world.isRunning && now() >= world.leaseUntil;
    }
  };
  return { world, lost, pass, exit: () => exit };
}

describe('the command of a lock', () => {
  test.each([
    ['hang', { outMs: NEVER }, 'no answer'],
    ['fail', { status: 500 }, '500'],
  ])('gets SIGTERM, and SIGKILL before the lease ends, if renewals %s', async (_, trip, reason) => {
    const { world, lost, pass } = simulate((ms) => (ms === 0 ? {} : trip));
    await pass(30_000);
    expect(world).toMatchObject({ signals: { SIGTERM: 16_000, SIGKILL: 19_000 }, ranUnlocked: false });
    expect(await lost).toContain(reason);
  });

  test('aborts each hanging renewal through a signal of its own', async () => {
    const { world, pass } = simulate((ms) => (ms === 0 ? {} : { backMs: NEVER }));
    await pass(30_000);
    const renewals = world.requestSignals.slice(1);
    expect(new Set(renewals).size).toBeGreaterThan(10);
    expect(renewals.filter((signal) => signal?.aborted !== true)).toEqual([]);
  });

  test('has a lease that counts from when the renewal was sent', async () => {
    const { world, pass } = simulate((ms) => (ms === 0 ? {} : ms === 5_000 ? { backMs: 9_000 } : { outMs: NEVER }));
    await pass(40_000);
    expect(world).toMatchObject({ signals: { SIGTERM: 21_000, SIGKILL: 24_000 }, ranUnlocked: false });
  });

  test('ends in time while the command line is paused', async () => {
    const { world, pass, exit } = simulate(() => ({}));
    await pass(6_000);
    world.isPaused = true;
    await pass(30_000);
    expect(world.signals).toMatchObject({ SIGTERM: 21_000, SIGKILL: 24_000 });
    expect(exit()).toEqual({ signal: 'SIGKILL', isExpired: true });
  });

  test.each([
    ['hang', { outMs: NEVER }],
    ['fail', { status: 500 }],
    ['are throttled', { status: 429 }],
  ])('keeps running if requests %s for a whole TTL', async (_, trip) => {
    const { world, pass } = simulate((ms) => (ms >= 5_000 && ms < 15_000 ? trip : {}));
    await pass(60_000);
    expect([world.isRunning, world.signals]).toEqual([true, {}]);
  });

  test('ends at once when the lock is refused, or after the retries that the user allows', async () => {
    const refused = simulate((ms) => (ms === 0 ? {} : { status: 409 }));
    const limited = simulate((ms) => (ms === 0 ? {} : { status: 500 }), 2);
    await Promise.all([refused.pass(20_000), limited.pass(20_000)]);
    expect(refused.world.signals).toMatchObject({ SIGTERM: 5_000, SIGKILL: 8_000 });
    expect(limited.world.signals).toMatchObject({ SIGTERM: 7_000, SIGKILL: 10_000 });
  });

  test('starts after a late reply to the acquisition only if the lock can still be renewed', async () => {
    const late = simulate((ms) => (ms === 0 ? { backMs: 18_000 } : {}));
    const tooLate = simulate((ms) => (ms === 0 ? { backMs: 21_000 } : {}));
    await Promise.all([late.pass(60_000), tooLate.pass(60_000)]);
    expect([late.world.isRunning, late.world.signals]).toEqual([true, {}]);
    expect([await tooLate.lost, tooLate.exit()]).toEqual([expect.stringContaining('409'), undefined]);
  });

  test('never runs without the lock, whatever the network does', async () => {
    let ended = 0;
    for (let seed = 1; seed <= 100; seed += 1) {
      const random = new SeededRandom(seed);
      const delay = (): number => (random.next() < 0.6 ? random.next() * 30_000 : 0);
      const { world, pass } = simulate((ms) => ({
        outMs: delay(),
        backMs: delay(),
        ...(ms > 0 && random.next() < 0.4 ? { status: 500 } : {}),
      }));
      await pass(120_000);
      expect([seed, world.ranUnlocked]).toEqual([seed, false]);
      if ('SIGKILL' in world.signals) ended += 1;
    }
    expect(ended).toBeGreaterThan(10);
  });
});
