import { expect, test } from '@jest/globals';
import { inLinearTime } from '@steppe/testing';
import { withoutSecrets } from './without-secrets.js';

test('cuts a long text in linear time', () => {
  expect(inLinearTime(500_000, (size) => withoutSecrets(`none://0/@${'a.'.repeat(size)}`))).toHaveLength(6_001);
});

test('shows no part of a password that crosses the cut', () => {
  expect(withoutSecrets(`https://user:${'p'.repeat(10_000)}@host`)).toBe('https://<redacted>@host');
});
