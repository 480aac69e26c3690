import { expect, test } from '@jest/globals';
import { STORED_ALLOCATION_WIRE, type Allocation } from '@steppe/domain';
import fc from 'fast-check';
import { ALLOCATIONS } from '../tables/allocations.js';
import { sharingCodec } from './sharing-codec.js';
import { defineTable, indexedRow, jsonCodec, prepareChange, prepareRow, readRow } from './table.js';
import { schemaCodec } from './wire-codec.js';

const INDEXES = { createIndex: 2, modifyIndex: 3 };
const word = fc.constantFrom('', 'a', 'b', '__proto__', '\ud800');
const texts = fc.array(fc.tuple(word, word), { maxLength: 2 }).map((entries) => Object.fromEntries(entries));
const event = fc.record({
  type: word,
  timeMs: fc.constantFrom(0, 1.2345678, 1.7e12),
  message: word,
  displayMessage: word,
  details: texts,
});
const state = fc.record({
  state: word,
  failed: fc.boolean(),
  restarts: fc.nat(1),
  lastRestartMs: fc.constant(0),
  startedAtMs: fc.constantFrom(0, 1.7e12 + 0.5),
  finishedAtMs: fc.constant(0),
  events: fc.array(event, { maxLength: 2 }),
});
const change = fc.record(
  {
    nodeId: word,
    clientStatus: word,
    modifyTimeMs: fc.constantFrom(0, 1.7e12 + 0.0004),
    taskStates: fc.array(fc.tuple(word, state), { maxLength: 2 }).map((entries) => Object.fromEntries(entries)),
    preemptedAllocations: fc.option(fc.array(word, { maxLength: 2 }), { nil: undefined }),
    deploymentStatus: fc.option(
      fc.record({ canary: fc.boolean(), timestampMs: fc.constant(0), modifyIndex: fc.nat(1) }),
      { nil: undefined },
    ),
  },
  { requiredKeys: [] },
);

test('a changed allocation reads as it would after a restart', () => {
  const plain = { ...ALLOCATIONS, codec: schemaCodec(STORED_ALLOCATION_WIRE, 'Allocation', { sparse: true }) };
  fc.assert(
    fc.property(fc.array(change), (changes) => {
      let stored: Allocation | undefined;
      for (const each of changes) {
        const row = { ...(stored ?? STORED_ALLOCATION_WIRE.empty), id: 'a1', ...each };
        const { key, value, content } = prepareChange(ALLOCATIONS, row, () => stored);
        stored = indexedRow(ALLOCATIONS, content, INDEXES);
        expect(JSON.stringify(stored)).toBe(JSON.stringify(readRow(plain, { key, value, ...INDEXES })));
      }
    }),
  );
});

const NOTES = defineTable<{ id: string; body: unknown; createIndex: number; modifyIndex: number }>({
  name: 'notes',
  key: ({ id }) => id,
  codec: sharingCodec(jsonCodec(), ['a']),
});

test('sharing changes no value, whatever the row before it', () => {
  const { body } = fc.letrec((tie) => ({
    body: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(null, 0, 1, '', 'a', false),
      fc.array(tie('body'), { maxLength: 2 }),
      fc.dictionary(fc.constantFrom('a', 'b', '0', 'length'), tie('body')),
    ),
  }));
  fc.assert(
    fc.property(fc.array(body), (bodies) => {
      const rows = bodies.map((each) => prepareRow(NOTES, { id: 'n', body: each }).content.body);
      expect(JSON.stringify(rows)).toBe(JSON.stringify(bodies));
    }),
  );
});

test('consecutive rows share their equal parts', () => {
  const [first, second] = [1, 2].map(
    (own) => prepareRow(NOTES, { id: 'n', body: [{ same: [1] }, own] }).content.body as unknown[],
  );
  expect(second?.[0]).toBe(first?.[0]);
  expect(second).toEqual([{ same: [1] }, 2]);
});
