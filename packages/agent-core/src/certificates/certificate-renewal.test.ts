import { expect, test } from '@jest/globals';
import { createCa, createCertificateRequest, createKey, issueCertificate } from '@steppe/certificates';
import { defaultAgentConfig } from '@steppe/config';
import { noMetrics } from '@steppe/runtime';
import { createTempDirectory, eventually, RecordingLogger, SeededRandom, SimClock } from '@steppe/testing';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CertificateRenewal } from './certificate-renewal.js';
import { isValidAt, validityOf } from './renewal-schedule.js';

const DAY = 86_400_000;

test('the certificate follows each jump of the clock, and its CA stays valid', async () => {
  const clock = new SimClock();
  const startMs = clock.now();
  const directory = createTempDirectory();
  const files = { certFile: join(directory, 'cert'), keyFile: join(directory, 'key') };
  const ca = await createCa({ name: 'CA', nowMs: startMs, lifetimeMs: 3_650 * DAY });
  const obtain = async (request: string) => ({
    certificate: await issueCertificate({ request, dnsNames: ['a'], nowMs: clock.now(), lifetimeMs: 30 * DAY }, ca),
    ca: ca.certificate,
  });
  const key = createKey();
  writeFileSync(files.keyFile, key);
  let { certificate } = await obtain(await createCertificateRequest(key));
  writeFileSync(files.certFile, certificate);
  const base = defaultAgentConfig();
  const config = {
    ...base,
    server: { ...base.server, enabled: true },
    tls: { ...base.tls, ...files, rpc: true, autoRenew: true },
  };
  const renewal = new CertificateRenewal({
    source: { obtain },
    certificate: () => certificate,
    reloader: {
      config,
      replaceTlsFiles: async (replace) => {
        await replace(config);
        certificate = readFileSync(files.certFile, 'utf8');
      },
    },
    clock,
    random: new SeededRandom(1),
    logger: new RecordingLogger(),
    metrics: noMetrics,
  });
  await renewal.start();
  for (const offsetMs of [60 * DAY, 0, -60 * DAY, 0]) {
    clock.now = () => startMs + clock.monotonic() + offsetMs;
    await clock.advance(1_000);
    await eventually(() => expect(isValidAt(validityOf(certificate), clock.now())).toBe(true));
    expect(isValidAt(validityOf(ca.certificate), clock.now())).toBe(true);
  }
  await renewal.stop();
});
