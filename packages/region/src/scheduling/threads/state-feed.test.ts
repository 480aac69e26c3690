import { beforeEach, expect, test } from '@jest/globals';
import type { Allocation } from '@steppe/domain';
import { ALLOCATION_WIRE } from '@steppe/domain/internal';
import { noMetrics, silentLogger } from '@steppe/runtime';
import { BUILT_IN_TABLES, EngineStateStore, MemoryEngine } from '@steppe/state';
import { ALLOCATIONS } from '@steppe/state/internal';
import { SimClock } from '@steppe/testing';
import { StateFeed } from './state-feed.js';
import type { ToThread } from './thread-messages.js';

const clock = new SimClock();
let sent: ToThread[];
let feed: StateFeed;
let state: EngineStateStore;
beforeEach(async () => {
  sent = [];
  feed = new StateFeed({ send: (message) => sent.push(message), clock });
  state = new EngineStateStore(
    { tables: BUILT_IN_TABLES },
    { engine: new MemoryEngine(), clock, logger: silentLogger, metrics: noMetrics },
  );
  await state.start();
  state.onDidCommit((commit) => commit && feed.didCommit(commit, state.snapshot()));
});

const abort: ToThread = { kind: 'abort', work: 1, message: 'enough' };
const PENDING = { nodeId: 'n1', namespace: 'default', jobId: 'web', desiredStatus: 'run', clientStatus: 'pending' };

async function place(count: number, prefix = 'a'): Promise<void> {
  await state.transact((tx) => {
    for (let i = 0; i < count; i += 1)
      tx.put(ALLOCATIONS, { ...ALLOCATION_WIRE.empty, ...PENDING, jobModifyIndex: 1, id: `${prefix}${i}` });
  });
}

async function report(id: string, clientStatus: string): Promise<void> {
  await state.transact((tx) => tx.put(ALLOCATIONS, { ...(tx.get(ALLOCATIONS, id) as Allocation), clientStatus }));
}

async function load(): Promise<void> {
  const loading = feed.load(state.snapshot());
  await clock.advance(0);
  await loading;
}

/** The messages without the pieces of tables; changes of the occupancy as the numbers put and deleted. */
const summary = (): string[] =>
  sent
    .filter(({ kind }) => kind !== 'piece')
    .map((each) =>
      each.kind === 'occupancy' ? `+${each.change.put.length} -${each.change.deleted.length}` : each.kind,
    );

test('sends a large state in pieces, each in its own event loop turn', async () => {
  await place(1_100);
  const loading = feed.load(state.snapshot());
  expect(sent.map(({ kind }) => kind)).toEqual(['load', 'piece']);
  await clock.advance(0);
  await loading;
  expect(summary()).toEqual(['load', '+500 -0', '+500 -0', '+100 -0', 'loaded']);
});

test('holds back changes and messages until the state is sent', async () => {
  const loading = feed.load(state.snapshot());
  await place(2);
  feed.post(abort);
  expect(summary()).toEqual(['load']);
  await clock.advance(0);
  await loading;
  expect(summary()).toEqual(['load', 'loaded', '+2 -0', 'abort']);
});

test('a newer state replaces the one being sent and the changes in between', async () => {
  const first = feed.load(state.snapshot());
  await place(2);
  feed.post(abort);
  await Promise.all([first, load()]);
  expect(summary()).toEqual(['load', 'load', '+2 -0', 'loaded', 'abort']);
});

test('sends nothing after the end', async () => {
  const loading = feed.load(state.snapshot());
  feed.end();
  feed.post(abort);
  await clock.advance(0);
  await loading;
  expect(summary()).toEqual(['load']);
});

test('sends changes before the next message, or when there are many', async () => {
  await load();
  sent = [];
  await place(2);
  expect(sent).toEqual([]);
  feed.post(abort);
  await place(500, 'b');
  expect(summary()).toEqual(['+2 -0', 'abort', '+500 -0']);
});

test('skips reports that change nothing for placement', async () => {
  await place(2);
  await load();
  sent = [];
  await report('a0', 'running');
  feed.post(abort);
  await report('a1', 'complete');
  feed.post(abort);
  expect(summary()).toEqual(['abort', '+0 -1', 'abort']);
});
