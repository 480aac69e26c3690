import { expect, test } from '@jest/globals';
import { ConnectionBudget, TICK_MS, type ClaimKind, type Demand } from './connection-budget.js';

const LIMIT = 4;

interface Claimed {
  isOpen: boolean;
  turns: number;
  readonly end: () => void;
}

/** Tabs whose messages arrive when `deliver` is called. */
class Tabs {
  readonly #budgets = new Map<string, ConnectionBudget>();
  readonly #sent: Demand[] = [];
  #now = 0;

  open(tab: string, kinds: readonly ClaimKind[]): readonly Claimed[] {
    this.#now += 1;
    const broadcast = (demand: Demand): void => void this.#sent.push(demand);
    const budget = new ConnectionBudget({ tab, limit: LIMIT, broadcast, now: () => this.#now });
    this.#budgets.set(tab, budget);
    const claims = kinds.map((kind) => {
      const end = new AbortController();
      const claimed: Claimed = { isOpen: false, turns: 0, end: () => end.abort() };
      const run = (signal: AbortSignal): void => {
        claimed.isOpen = true;
        claimed.turns += 1;
        signal.addEventListener('abort', () => (claimed.isOpen = false));
      };
      budget.claim(kind, run, end.signal);
      return claimed;
    });
    this.deliver();
    return claims;
  }

  crash(tab: string): void {
    this.#budgets.delete(tab);
  }

  focus(tab: string): void {
    this.#now += 1;
    this.#budgets.get(tab)?.prefer();
    this.deliver();
  }

  deliver(): void {
    for (const demand of this.#sent) {
      for (const [tab, budget] of this.#budgets) if (tab !== demand.tab) budget.receive(demand);
    }
    this.#sent.length = 0;
  }

  tick(times: number): void {
    for (let count = 0; count < times; count += 1) {
      this.#now += TICK_MS;
      for (const budget of this.#budgets.values()) {
        budget.tick();
        this.deliver();
      }
    }
  }
}

const openOf = (claims: readonly Claimed[]): number => claims.filter(({ isOpen }) => isOpen).length;
const QUERIES: readonly ClaimKind[] = ['query', 'query', 'query', 'query', 'query'];

test('one tab leaves a connection to the next', () => {
  expect(openOf(new Tabs().open('a', QUERIES))).toBe(3);
});

test('the queries of the tab that the user chose come first', () => {
  const tabs = new Tabs();
  const [a, b] = [tabs.open('a', QUERIES), tabs.open('b', QUERIES)];
  expect([openOf(a), openOf(b)]).toEqual([1, 3]);
  tabs.focus('a');
  expect([openOf(a), openOf(b)]).toEqual([3, 1]);
});

test('streams come before queries, and are not interrupted while there are enough connections', () => {
  const tabs = new Tabs();
  const queries = tabs.open('a', QUERIES);
  const streams = ['b', 'c', 'd', 'e'].flatMap((tab) => tabs.open(tab, ['stream']));
  tabs.tick(20);
  expect([openOf(queries), openOf(streams)]).toEqual([0, LIMIT]);
  expect(streams.map(({ turns }) => turns)).toEqual([1, 1, 1, 1]);
  streams[0]?.end();
  tabs.deliver();
  expect(openOf(queries)).toBe(1);
});

test.each([5, 9, 20])('%d streams take turns within the limit', (count) => {
  const tabs = new Tabs();
  const streams = Array.from({ length: count }, (_, index) => tabs.open(`tab-${index}`, ['stream'])).flat();
  for (let round = 0; round < 3; round += 1) {
    const served = new Set<Claimed>();
    for (let tick = 0; tick < count; tick += 1) {
      tabs.tick(1);
      expect(openOf(streams)).toBe(LIMIT);
      for (const stream of streams) if (stream.isOpen) served.add(stream);
    }
    expect(served.size).toBe(count);
  }
});

test('the connections of a crashed tab become free', () => {
  const tabs = new Tabs();
  tabs.open('a', ['stream', 'stream', 'stream', 'stream']);
  const queries = tabs.open('b', QUERIES);
  tabs.crash('a');
  tabs.tick(3);
  expect(openOf(queries)).toBe(0);
  tabs.tick(1);
  expect(openOf(queries)).toBe(3);
});
