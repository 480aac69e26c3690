// What an operator does about leaks and disasters, from 0.3.0 on: rotations, an eviction and backups.
import { appendFileSync, rmSync, writeFileSync } from 'node:fs';
import { CENTURY_HOURS, NO_CONSUL, type SecureRegion } from './secure-region.js';

const ROTATION = '/v1/operator/ca/rotation';
const CA_DAYS = CENTURY_HOURS / 24;

/** What is left of the evicted machine, in `evicted.json`. */
export interface Evicted {
  /** The private key of its certificate. */
  readonly key: string;
  readonly joinToken: string;
  /** The reply to its eviction. */
  readonly report: object;
}

/** Replaces the CA, and the root key, whose predecessor is still needed for a variable. */
export async function rotateKeys(region: SecureRegion): Promise<void> {
  await region.request('/v1/var/before-rotation', { Items: { password: 'sesame' } });
  await region.request('/v1/operator/keyring/rotate', {});
  await region.run('server', ['tls', 'ca', 'rotate', `-days=${CA_DAYS}`]);
}

/** Leaves a rotation after its first stage, as an interrupted `steppe tls ca rotate` does. */
export async function beginCaRotation(region: SecureRegion): Promise<void> {
  const { Replaces } = await region.request<{ Replaces: string }>(ROTATION);
  await region.request(ROTATION, { Replaces, Stage: 'trust', Days: CA_DAYS });
  for (const { ID } of await region.request<readonly { ID: string }[]>('/v1/nodes')) {
    await region.api.put(`/v1/agent/tls/renew?node_id=${ID}`);
  }
}

export async function evictMachine(region: SecureRegion): Promise<void> {
  const joinToken = await region.createJoinToken();
  await region.join('evicted', joinToken, '-http-port=4656', '-no-start');
  appendFileSync(
    region.path('evicted/worker.hcl'),
    `${NO_CONSUL}\nclient { network_interface = "lo" }\ndns { enabled = false }\n`,
  );
  await region.join('evicted', joinToken, '-http-port=4656');
  const report = await region.request<object>('/v1/node/evicted/evict', {});
  await region.stopAgent('evicted/worker-data/agent.pid');
  const evicted: Evicted = { key: region.read('evicted/worker-keys/key.pem'), joinToken, report };
  writeFileSync(region.path('evicted.json'), JSON.stringify(evicted));
  rmSync(region.path('evicted'), { recursive: true });
}

/** @param format - names the file. A backup has format 2 if the region has uploads. */
export async function backUp(region: SecureRegion, format: 1 | 2): Promise<void> {
  writeFileSync(region.path('passphrase'), 'for the tests only\n');
  const file = region.path(`format-${format}.backup`);
  const report = await region.run('server', ['backup', `-passphrase-file=${region.path('passphrase')}`, file]);
  if (/Uploads += 1 of 1/.test(report) !== (format === 2)) throw new Error(`not format ${format}:\n${report}`);
}
