import { expect, test } from '@jest/globals';
import { withoutSecrets } from './without-secrets.js';

test('cuts a long text', () => {
  expect(withoutSecrets(`none://0/@${'a.'.repeat(1_000_000)}`)).toHaveLength(6_001);
});

test('shows no part of a password that crosses the cut', () => {
  expect(withoutSecrets(`https://user:${'p'.repeat(10_000)}@host`)).toBe('https://<redacted>@host');
});
