import { expect, jest, test } from '@jest/globals';
import { noMetrics, silentLogger, type Logger } from '@steppe/runtime';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { MemoryEngine } from '../engine/memory/memory-engine.js';
import { defineTable, prepareRow, type RowIndexes } from '../table/table.js';
import type { StateTransaction } from './state-draft.js';
import { EngineStateStore } from './state-store.js';

const NOTES = defineTable<RowIndexes & { readonly value: unknown }>({ name: 'notes', key: () => 'a' });

async function writeTwice(logger: Logger, work: (tx: StateTransaction) => void): Promise<void> {
  const deps = { engine: new MemoryEngine(), clock: new SimClock(), logger, metrics: noMetrics };
  const state = new EngineStateStore({ tables: [NOTES] }, deps);
  await state.start();
  await state.transact(work);
  await state.transact(work);
  await state.stop();
}

async function collectWarnings(work: (tx: StateTransaction) => void): Promise<readonly unknown[]> {
  const logger = new RecordingLogger();
  const warn = jest.spyOn(logger, 'warn');
  await writeTwice(logger, work);
  return warn.mock.calls;
}

test.each([
  ['an instance of Set', '', new Set([1])],
  ['an instance of Map', '.teams', { teams: new Map() }],
  ['an instance of Date', '', new Date(0)],
  ['an instance of Buffer', '', Buffer.of(1)],
  ['an instance of RegExp', '', /a/],
  ['an instance of Error', '', new Error('a')],
  ['undefined', '[1]', [1, undefined]],
  ['NaN', '', Number.NaN],
  ['a function', '', String],
  ['a symbol', '', Symbol('a')],
])('warns once about %s', async (kind, path, value) => {
  const expected = [
    [`row.value${path} changes when it is stored as JSON, because it is ${kind}`, { table: 'notes', key: 'a' }],
  ];
  expect(await collectWarnings((tx) => tx.put(NOTES, { value }))).toEqual(expected);
  expect(await collectWarnings((tx) => tx.putPrepared(prepareRow(NOTES, { value })))).toEqual(expected);
});

test('says nothing about plain data, and little about fields with ever new names', async () => {
  expect(await collectWarnings((tx) => tx.put(NOTES, { value: { a: undefined, b: [null] } }))).toEqual([]);
  const warnings = await collectWarnings((tx) => {
    for (let n = 0; n < 100; n += 1) tx.put(NOTES, { value: { [n]: new Set() } });
  });
  expect(warnings).toHaveLength(20);
});

test('warns through the process if there is no log', async () => {
  const warn = jest.spyOn(process, 'emitWarning').mockReturnValue();
  await writeTwice(silentLogger, (tx) => tx.put(NOTES, { value: new Set() }));
  expect(warn.mock.calls).toEqual([[expect.stringContaining('table notes: row.value changes'), 'StateWarning']]);
  warn.mockRestore();
});

test('one field does not hide the next', async () => {
  expect(await collectWarnings((tx) => tx.put(NOTES, { value: { at: new Date(0), tags: new Set() } }))).toHaveLength(2);
});

test('the search for losses changes neither what is stored nor what a program sees', async () => {
  let reads = 0;
  const counted = Object.defineProperty({}, 'count', { get: () => (reads += 1), enumerable: true });
  expect(prepareRow(NOTES, { value: counted }).content).toEqual({ value: { count: 1 } });
  const lazy = Object.defineProperty({ toJSON: () => 1 }, 'rows', { get: () => JSON.parse(''), enumerable: true });
  expect(prepareRow(NOTES, { value: lazy }).content).toEqual({ value: 1 });
  expect(Object.keys(prepareRow(NOTES, { value: new Set() }))).toEqual(['table', 'key', 'value', 'content']);
  await writeTwice(silentLogger, (tx) => expect(Object.keys(tx)).toEqual(['index']));
});
