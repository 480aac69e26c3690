import { expect, test } from '@jest/globals';
import type { Fingerprint } from '@steppe/client';
import { RecordingLogger, SimClock } from '@steppe/testing';
import type { JsonObject } from './vault-api.js';
import { VaultFingerprinter } from './vault-fingerprinter.js';

test('a sealed Vault gives its version but fails the fingerprint, and an outage changes nothing', async () => {
  const clock = new SimClock();
  let status: JsonObject = { version: '1.0.0', sealed: true };
  const fingerprinter = new VaultFingerprinter({ clock, api: { send: async () => status } });
  const found: Fingerprint['attributes'][] = [];
  const end = new AbortController();
  await expect(fingerprinter.fingerprint()).rejects.toThrow('Vault is sealed');
  const following = fingerprinter.follow(({ attributes }) => found.push(attributes), end);
  status = { version: 7 };
  await clock.advance(3_600_000);
  status = { version: '2.0.0', cluster_id: 'id', cluster_name: 'x'.repeat(1_000) };
  await clock.advance(3_600_000);
  end.abort();
  await following;
  expect(found).toEqual([
    { 'vault.accessible': 'true', 'vault.version': '1.0.0' },
    { 'vault.accessible': 'true', 'vault.version': '2.0.0', 'vault.cluster_id': 'id' },
  ]);
});

test('a Vault that is sealed later is a fault until it is unsealed', async () => {
  const [clock, logger, end] = [new SimClock(), new RecordingLogger(), new AbortController()];
  const status = { version: '1.0.0', sealed: false };
  const following = new VaultFingerprinter({ clock, logger, api: { send: async () => status } }).follow(
    () => undefined,
    end,
  );
  for (const isSealed of [false, true, false]) {
    status.sealed = isSealed;
    await clock.advance(30_000);
    expect(logger.faults.messages).toEqual(isSealed ? ['Vault is unreachable or sealed'] : []);
  }
  end.abort();
  await following;
});
