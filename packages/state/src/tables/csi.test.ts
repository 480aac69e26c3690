import { expect, test } from '@jest/globals';
import { claimsConflict } from '@steppe/domain/csi/internal';
import { csiRivalsValue, csiUseValues } from './csi.js';

const MODES = [
  'single-node-reader-only',
  'single-node-writer',
  'multi-node-reader-only',
  'multi-node-single-writer',
  'multi-node-multi-writer',
];
const ACCESSES = MODES.flatMap((accessMode) => [true, false].map((readOnly) => ({ accessMode, readOnly })));

test.each(ACCESSES)('the index leads %j to every use that can exclude it, and to no other if it can share', (own) => {
  const found = ACCESSES.filter((other) => csiUseValues('ns/v', other).includes(csiRivalsValue('ns/v', own)));
  const rivals = ACCESSES.filter((other) => claimsConflict(own, other, false));
  expect(found).toEqual(claimsConflict(own, own, false) ? ACCESSES : rivals);
});
