import { expect, test } from '@jest/globals';
import { absent, arrayOf, field, INTEGER, nullable, objectView, recordOf, STRING, TIME } from './wire-view.js';

interface Disk {
  readonly sizesMb: readonly number[];
  readonly mountedAtMs?: number;
}

const DISK = objectView<Disk>('Disk')({
  TotalMB: field(INTEGER, ({ sizesMb }) => sizesMb.reduce((sum, size) => sum + size, 0)),
  MountedAt: field(nullable(TIME), ({ mountedAtMs }) => mountedAtMs),
  Label: absent(STRING),
});

test('a view computes its fields, in the order of their names', () => {
  expect(JSON.stringify(arrayOf(DISK).encode([{ sizesMb: [1, 2], mountedAtMs: 0 }, { sizesMb: [] }]))).toBe(
    '[{"Label":null,"MountedAt":"1970-01-01T00:00:00Z","TotalMB":3},{"Label":null,"MountedAt":null,"TotalMB":0}]',
  );
});

test('a view describes its fields, and keeps a named object intact when it is nullable', () => {
  const disk = {
    title: 'Disk',
    type: 'object',
    properties: {
      Label: { type: ['string', 'null'] },
      MountedAt: { type: ['string', 'null'], format: 'date-time' },
      TotalMB: { type: 'integer' },
    },
    required: ['Label', 'MountedAt', 'TotalMB'],
  };
  expect(nullable(DISK).schema).toEqual({ anyOf: [disk, { type: 'null' }] });
});

test('a record may have the key __proto__', () => {
  expect(Object.keys(recordOf(INTEGER).encode({ ['__proto__']: 1 }))).toEqual(['__proto__']);
});
