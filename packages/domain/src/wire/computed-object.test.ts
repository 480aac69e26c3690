import { expect, test } from '@jest/globals';
import { absent, computed, field, optionalField } from './computed-object.js';
import { encoderOf, INTEGER, listOf, mapOf, orNull, TEXT, TIME } from './json-schema.js';

interface Disk {
  readonly sizesMb: readonly number[];
  readonly mountedAtMs?: number;
}

const DISK = computed<Disk>('Disk')({
  TotalMB: field(INTEGER, ({ sizesMb }) => sizesMb.reduce((sum, size) => sum + size, 0)),
  MountedAt: field(orNull(TIME), ({ mountedAtMs }) => mountedAtMs),
  Label: absent(TEXT),
});

test('an object computes its fields, in the order of their names', () => {
  expect(JSON.stringify(encoderOf(listOf(DISK))([{ sizesMb: [1, 2], mountedAtMs: 0 }, { sizesMb: [] }]))).toBe(
    '[{"Label":null,"MountedAt":"1970-01-01T00:00:00Z","TotalMB":3},{"Label":null,"MountedAt":null,"TotalMB":0}]',
  );
});

test('an object describes its fields, and keeps a named object intact when it is nullable', () => {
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
  expect(orNull(DISK)).toEqual({ anyOf: [disk, { type: 'null' }] });
});

test('an optional field is omitted, and is not required', () => {
  const mount = computed<Disk>()({ At: optionalField(TIME, ({ mountedAtMs }) => mountedAtMs) });
  const disks = [{ sizesMb: [], mountedAtMs: 0 }, { sizesMb: [] }];
  expect(disks.map(encoderOf(mount))).toStrictEqual([{ At: '1970-01-01T00:00:00Z' }, {}]);
  expect(mount.required).toEqual([]);
});

test('a record may have the key __proto__', () => {
  expect(Object.keys(encoderOf(mapOf(TIME))({ ['__proto__']: 1 }))).toEqual(['__proto__']);
});
