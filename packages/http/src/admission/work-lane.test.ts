import { describe, expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import fc from 'fast-check';
import { WorkLane, type WorkLimits } from './work-lane.js';

const LIMITS: WorkLimits = { concurrent: 4, queued: 100, maxWaitMs: 3_000 };
const COST_MS = 20;

interface Sent {
  readonly from: string;
  readonly sentMs: number;
  /** How long it waited until it ran or was refused. */
  waitedMs?: number;
  outcome?: 'ran' | 'refused' | 'dropped';
}

interface Manner {
  readonly patienceMs?: number;
  readonly hangsMs?: number;
  readonly isCounted?: boolean;
  readonly isForwarded?: boolean;
  /** How many more requests wait on the server that has forwarded this one. */
  readonly heldBack?: number;
}

/** A server that finishes one request every 20 ms, in the order of their start. Senders are `account/address`. */
class Server {
  readonly clock = new SimClock();
  readonly sent: Sent[] = [];
  readonly reported: string[] = [];
  readonly lane: WorkLane;
  limits: WorkLimits;
  load = 1;
  running = 0;
  mostRunning = 0;
  #freeMs = 0;

  constructor(limits: Partial<WorkLimits> = {}, kind: 'read' | 'write' = 'write') {
    this.limits = { ...LIMITS, ...limits };
    this.lane = new WorkLane({
      kind,
      limits: () => this.limits,
      isTurnOver: () => false,
      nextSlice: () => Promise.resolve(),
      measureLoad: () => () => this.load,
      onRefusal: ({ label }) => this.reported.push(label),
      clock: this.clock,
    });
  }

  send(from: string, { count = 1, ...manner }: Manner & { count?: number } = {}): void {
    for (let left = count; left > 0; left -= 1) void this.#handle(from, manner);
  }

  /** Sends ten times what the server can do. */
  flood(from: string, seconds: number, patienceMs = Infinity): void {
    const ticker = this.clock.setTicker(COST_MS, () => this.send(from, { count: 10, patienceMs }));
    this.clock.setTimer(seconds * 1_000, () => ticker.cancel());
  }

  of(from: string, outcome?: Sent['outcome']): Sent[] {
    return this.sent.filter((each) => each.from === from && (outcome === undefined || each.outcome === outcome));
  }

  async #handle(
    from: string,
    { patienceMs = Infinity, hangsMs = 0, isCounted = true, isForwarded = false, heldBack = 0 }: Manner,
  ): Promise<void> {
    const { clock } = this;
    const [account = '', address = ''] = from.split('/');
    const sent: Sent = { from, sentMs: clock.monotonic() };
    const signal = {
      get aborted() {
        return clock.monotonic() - sent.sentMs >= patienceMs;
      },
    } as AbortSignal;
    const work = {
      sender: { account, address, label: account || address },
      call: { signal, heldBack, forwardedBy: 'follower' },
      isForwarded,
      isCounted,
      sinceMs: 0,
    };
    this.sent.push(sent);
    try {
      await this.lane.enter(work);
      sent.outcome = 'ran';
    } catch {
      sent.outcome = signal.aborted ? 'dropped' : 'refused';
    }
    sent.waitedMs = clock.monotonic() - sent.sentMs;
    if (sent.outcome !== 'ran') return;
    this.mostRunning = Math.max(this.mostRunning, (this.running += 1));
    if (hangsMs === 0) this.#freeMs = Math.max(this.#freeMs, clock.monotonic()) + COST_MS;
    clock.setTimer(hangsMs || this.#freeMs - clock.monotonic(), () => {
      this.running -= 1;
      this.lane.leave(work);
    });
  }
}

const longestWait = (all: readonly Sent[]) => Math.max(...all.map(({ waitedMs = Infinity }) => waitedMs));

describe('a server that keeps up', () => {
  test('starts a request at once, without a promise or a timer', () => {
    const { lane, clock } = new Server();
    const sender = { account: 'a', address: '', label: 'a' };
    expect(
      lane.enter({
        sender,
        call: new AbortController(),
        isForwarded: false,
        isCounted: true,
        sinceMs: 0,
      }),
    ).toBeUndefined();
    expect(clock.pending).toBe(0);
  });

  test('serves a burst of ten times its queue, a few at a time', async () => {
    const server = new Server();
    server.send('a', { count: 1_000 });
    await server.clock.advance(21_000);
    expect([server.of('a', 'ran').length, server.mostRunning, server.clock.pending]).toEqual([1_000, 4, 0]);
  });

  test('refuses none of many patient callers who send again after each reply', async () => {
    const server = new Server({ queued: 1_000 });
    server.send('a', { count: 900 });
    server.clock.setTicker(COST_MS, () => server.send('a'));
    await server.clock.advance(40_000);
    expect([server.reported, longestWait(server.of('a', 'ran')) > 15_000]).toEqual([[], true]);
  });

  test('drops the requests of callers who have left, and refuses nothing for a few of them', async () => {
    const server = new Server();
    server.send('a', { count: 80 });
    server.send('a', { count: 7, patienceMs: 1_000 });
    await server.clock.advance(1_300);
    server.send('a');
    await server.clock.advance(1_000);
    expect([server.of('a', 'ran').length, server.of('a', 'dropped').length]).toEqual([81, 7]);
  });

  test('serves a burst while an impatient probe of the same sender keeps giving up', async () => {
    const server = new Server({ queued: 2_000 });
    server.send('a', { count: 1_000 });
    server.clock.setTicker(1_000, () => server.send('a', { patienceMs: 2_000 }));
    await server.clock.advance(25_000);
    expect([server.reported, server.of('a', 'dropped').length > 15]).toEqual([[], true]);
  });
});

describe('a flood', () => {
  test('is refused once the queue is full, and nothing of it waits for long', async () => {
    const server = new Server();
    server.flood('a', 20);
    await server.clock.advance(23_500);
    expect(longestWait(server.sent)).toBeLessThanOrEqual(3_250);
    // The server has never been idle.
    expect(server.of('a', 'ran').length).toBeGreaterThanOrEqual(20_000 / COST_MS);
    expect(server.reported).toHaveLength(server.of('a', 'refused').length);
  });

  test('is refused within a second if it fills the queue that fast', async () => {
    const server = new Server();
    server.flood('a', 20);
    await server.clock.advance(1_000);
    expect(server.of('a', 'refused').length).toBeGreaterThan(0);
  });

  test('is refused before the queue is full, once its callers give up', async () => {
    const server = new Server({ queued: 100_000 });
    server.flood('a', 20, 5_000);
    await server.clock.advance(25_000);
    expect(server.of('a', 'dropped').filter(({ sentMs }) => sentMs > 1_000)).toEqual([]);
    expect(server.of('a', 'refused').length).toBeGreaterThan(8_000);
  });

  test('of a token is also refused if each request comes from another address', async () => {
    const server = new Server();
    let address = 0;
    server.clock.setTicker(COST_MS / 2, () => server.send(`a/${(address += 1)}`, { patienceMs: 5_000 }));
    await server.clock.advance(40_000);
    const outcomes = server.sent.map(({ outcome }) => outcome);
    expect(outcomes.filter((each) => each === 'refused').length).toBeGreaterThan(800);
  });

  test('from many addresses keeps only a short queue once it is recognized', async () => {
    const server = new Server({ queued: 400 });
    let address = 0;
    server.clock.setTicker(1, () => server.send(`a/${(address += 1) % 500}`));
    await server.clock.advance(6_000);
    expect(server.sent.filter(({ outcome }) => outcome === undefined).length).toBeLessThan(100);
  });

  test.each([
    ['another token', 'a/1', 'b/1'],
    ['another address without a token', '/1', '/2'],
  ])('does not delay %s, not even a burst of it', async (_, flooder, other) => {
    const server = new Server();
    server.flood(flooder, 30);
    await server.clock.advance(10_000);
    server.send(other);
    await server.clock.advance(1_000);
    expect(longestWait(server.of(other))).toBe(0);
    server.send(other, { count: 300 });
    await server.clock.advance(13_000);
    expect(server.of(other, 'ran')).toHaveLength(301);
  });

  test('of impatient callers without a token gets no other address refused', async () => {
    const server = new Server({ queued: 100_000 });
    server.flood('/1', 20, 1_000);
    await server.clock.advance(2_000);
    server.send('/2', { count: 400 });
    await server.clock.advance(20_000);
    expect(server.of('/2', 'ran')).toHaveLength(400);
  });

  test('gains at most a second share from many addresses', async () => {
    const server = new Server();
    for (let address = 0; address < 50; address += 1) server.send(`a/${address}`, { count: 20 });
    server.send('b', { count: 100 });
    await server.clock.advance(6_200);
    expect(server.of('b', 'ran')).toHaveLength(100);
  });

  test('is forgiven when it has ended', async () => {
    const server = new Server();
    server.flood('a', 10);
    await server.clock.advance(17_000);
    server.reported.length = 0;
    server.send('a', { count: 1_000 });
    await server.clock.advance(21_000);
    expect([server.reported, server.clock.pending]).toEqual([[], 0]);
  });
});

describe('reads', () => {
  test('are refused after the longest wait if many wait, even if their sender sends no more', async () => {
    const server = new Server({}, 'read');
    server.send('a', { count: 900 });
    await server.clock.advance(21_000);
    expect([server.of('a', 'ran').length > 100, server.of('a', 'refused').length > 700]).toEqual([true, true]);
    expect(longestWait(server.of('a'))).toBeLessThan(3_500);
  });

  test('are not refused if only a few wait long', async () => {
    const server = new Server({}, 'read');
    server.send('a', { count: 8, hangsMs: 4_000 });
    await server.clock.advance(9_000);
    expect(server.of('a', 'ran')).toHaveLength(8);
  });
});

test.each([
  ['read', 4],
  ['write', 8],
] as const)('a flood runs few %ss at once, and others keep their share', async (kind, most) => {
  const server = new Server({ concurrent: 32 }, kind);
  server.flood('a', 10);
  await server.clock.advance(7_000);
  server.mostRunning = 0;
  await server.clock.advance(1_000);
  expect(server.mostRunning).toBe(most);
  server.send('b', { count: 16 });
  await server.clock.advance(10);
  expect(server.of('b', 'ran')).toHaveLength(16);
});

test.each([
  [0, false],
  [700, true],
])('with %i more requests on a follower, a queue of 400 is a flood: %p', async (heldBack, isFlood) => {
  const server = new Server({ queued: 1_000 });
  server.send('a', { count: 400, heldBack });
  server.clock.setTicker(COST_MS, () => server.send('a', { heldBack }));
  await server.clock.advance(5_000);
  expect(server.reported.length > 0).toBe(isFlood);
});

test('requests that hang keep nobody else waiting, and their own sender for five seconds', async () => {
  const server = new Server();
  server.send('a', { count: 4, hangsMs: 60_000 });
  server.send('b');
  server.send('a');
  await server.clock.advance(6_000);
  expect([longestWait(server.of('b')), longestWait(server.of('a'))]).toEqual([0, 5_000]);
});

test.each([
  ['for a plugin', false, 250],
  ['for the leader', true, 5_000],
])(
  'on an idle server, requests that wait %s (forwarded: %s) delay all others for %i ms',
  async (_, isForwarded, ms) => {
    const server = new Server();
    server.load = 0.1;
    server.send('a', { count: isForwarded ? 5 : 500, hangsMs: 60_000, isForwarded });
    await server.clock.advance(6_000);
    expect(longestWait(server.sent)).toBe(ms);
  },
);

test.each([
  ['a busy server keep their turns until they are sent', 1, 1_000],
  ['an idle server delay others only until the first sweep', 0.1, 250],
])('large replies of %s', async (_, load, waitedMs) => {
  const server = new Server();
  const { lane, clock } = server;
  const call = new AbortController();
  server.load = load;
  for (let count = 0; count < (load < 1 ? 100 : 4); count += 1) {
    const work = {
      sender: { account: 'a', address: '', label: 'a' },
      call,
      isCounted: true,
      isForwarded: false,
      sinceMs: 0,
    };
    void Promise.resolve(lane.enter(work)).then(() => lane.leaveWhenSent(work));
  }
  server.send('a');
  clock.setTimer(1_000, () => call.abort());
  await clock.advance(2_000);
  expect(longestWait(server.sent)).toBe(waitedMs);
});

test('requests that are not counted use no turn', async () => {
  const server = new Server();
  server.send('a', { count: 1_000, hangsMs: 60_000, isCounted: false });
  server.send('a');
  await server.clock.advance(1);
  expect(longestWait(server.sent)).toBe(0);
});

test('turning the limit off starts all that wait', async () => {
  const server = new Server();
  server.send('a', { count: 50, hangsMs: 60_000 });
  server.limits = { ...LIMITS, concurrent: 0 };
  await server.clock.advance(250);
  expect(server.running).toBe(50);
});

test('whatever is sent, every request gets an outcome, a modest sender is served, and no timer remains', async () => {
  const step = fc.record({
    from: fc.constantFrom('a/1', 'a/2', 'b/1', '/1', '/2'),
    count: fc.integer({ min: 1, max: 150 }),
    patienceMs: fc.constantFrom(100, 1_000, Infinity),
    isCounted: fc.boolean(),
    pauseMs: fc.nat(2_000),
  });
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 8 }), async (steps) => {
      const server = new Server();
      for (const { from, pauseMs, ...options } of steps) {
        server.send(from, { ...options, hangsMs: options.isCounted ? 0 : 500 });
        server.send('modest');
        await server.clock.advance(pauseMs);
      }
      await server.clock.advance(30_000);
      expect(server.sent.filter(({ outcome }) => outcome === undefined)).toEqual([]);
      expect([server.of('modest', 'ran').length, server.clock.pending]).toEqual([steps.length, 0]);
    }),
    { numRuns: 15 },
  );
});
