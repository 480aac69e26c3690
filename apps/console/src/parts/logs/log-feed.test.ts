import { expect, test } from '@jest/globals';
import { UnexpectedResponse } from '@steppe/api';
import { LogFeed, type WantedLog } from './log-feed.js';
import { sourcesOf, type Logged } from './log-sources.js';

const { signal } = new AbortController();
const log = (allocationId: string, nodeId = 'node', finishedAt = ''): WantedLog => ({
  allocationId,
  task: 'main',
  type: 'stdout',
  nodeId,
  finishedAt,
});
const refusal = (status: number, code = ''): Error => new UnexpectedResponse({ status, header: () => code }, '');

/** A feed whose logs have these contents, by allocation. Others never answer. */
function feedOf(contents: Record<string, string | Error>) {
  const reads: string[] = [];
  let nowMs = 0;
  const feed = new LogFeed({
    now: () => nowMs,
    onChange: () => undefined,
    read: ({ allocationId }) => {
      reads.push(allocationId);
      const content = contents[allocationId];
      if (content === undefined) return new Promise(() => undefined);
      if (content instanceof Error) return Promise.reject(content);
      return Promise.resolve([{ file: 0, offset: 0, bytes: new TextEncoder().encode(content) }]);
    },
  });
  const round = (): Promise<void> => {
    nowMs += 60_000;
    return feed.poll(signal);
  };
  return { feed, reads, round, texts: () => feed.state.lines.map(({ text }) => text) };
}

test('keeps the lines of logs that go, and repeats none when they return', async () => {
  const contents = { a: 'a1\n', b: 'b1\n', c: 'c1\n' };
  const { feed, round, texts } = feedOf(contents);
  feed.follow([log('a'), log('b')]);
  await round();
  feed.follow([log('c')]);
  await round();
  contents.a += 'a2\n';
  feed.follow([log('a'), log('b')]);
  await round();
  expect(texts()).toEqual(['a1', 'b1', 'c1', 'a2']);
});

test('has at most two requests open, and one for each node', () => {
  const { feed, reads, round } = feedOf({});
  feed.follow([log('a', 'one'), log('b', 'one'), log('c', 'two'), log('d', 'three')]);
  for (let count = 0; count < 4; count += 1) void round();
  expect(reads).toEqual(['a', 'c']);
});

test('stops reading the log of a finished task until it runs again', async () => {
  const { feed, reads, round } = feedOf({ a: 'a\n' });
  feed.follow([log('a', 'node', 'noon')]);
  for (let count = 0; count < 4; count += 1) await round();
  expect(reads).toHaveLength(2);
  feed.follow([log('a')]);
  await round();
  expect(reads).toHaveLength(3);
});

test('asks an unreachable node once for all its logs, and recovers', async () => {
  const contents: Record<string, string | Error> = { a: refusal(404, 'NODE_UNREACHABLE'), b: 'b\n', c: 'c\n' };
  const { feed, reads, round, texts } = feedOf(contents);
  feed.follow([log('a'), log('b'), log('c', 'other')]);
  await round();
  expect(reads).toEqual(['a', 'c']);
  expect(feed.state).toMatchObject({ failures: { length: 2 }, isLoading: false });
  contents['a'] = 'a\n';
  await round();
  expect([texts(), feed.state.failures]).toEqual([['a', 'b', 'c'], []]);
});

test('a log that keeps failing does not keep its neighbours from being read', async () => {
  const { feed, round, texts } = feedOf({ a: refusal(500), b: 'b\n' });
  feed.follow([log('a'), log('b')]);
  await round();
  await round();
  expect(texts()).toEqual(['b']);
});

test('does not repeat a refused request', async () => {
  const { feed, reads, round } = feedOf({ a: refusal(403), b: refusal(403) });
  feed.follow([log('a'), log('b', 'other')]);
  await round();
  await round();
  expect(reads).toEqual(['a']);
});

test('prefers the newest failed and live allocations in turns, and omits tasks that have not started', () => {
  const statuses = ['running', 'running', 'complete', 'failed', 'failed', 'failed', 'pending'] as const;
  const allocations = statuses.map((ClientStatus, at) => {
    const TaskStates = { main: { StartedAt: ClientStatus === 'pending' ? null : '2026-01-01T00:00:00Z' } };
    return { ID: `${at}`, Name: '', TaskGroup: 'app', ClientStatus, CreateIndex: at, TaskStates } as unknown as Logged;
  });
  const ids = (filter: object): string =>
    sourcesOf(allocations, { group: '', task: '', allocationId: '', ...filter })
      .map(({ allocation }) => allocation.ID)
      .join('');
  expect([ids({}), ids({ allocationId: '2' }), ids({ group: 'x' }), ids({ task: 'x' })]).toEqual([
    '541302',
    '2',
    '',
    '',
  ]);
});
