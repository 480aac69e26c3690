import { eventually, trustWorkloads, type VaultServer } from '@steppe/testing';
import { equal, notEqual } from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import type { SecretsProxy } from '../vault/secrets-proxy.js';
import { counted, driven, numbered, observed, type Activities, type Activity } from './activity.js';
import { readAllocFile, runJob, SECOND, task, template } from './jobs.js';
import type { ProbedRegion } from './probed-region.js';

/** Heartbeats, and renewals of rendered files, identities, certificates and locks. */
export async function startRenewals(region: ProbedRegion, copies: number): Promise<Activities> {
  const { server, client } = region;
  const write = (serial: number): Promise<unknown> =>
    server.json('PUT', '/v1/var/nomad/jobs/renewals', { Items: { serial: `${serial}` } });
  await write(0);
  const text = (filter: string): string =>
    `{{ with nomadVar "nomad/jobs/renewals" }}{{ .serial.Value${filter} }}{{ end }}`;
  const Templates = [
    template('simple', text(''), { ChangeMode: 'signal', ChangeSignal: 'SIGCONT' }),
    // A regular expression needs the renderer's process.
    template('complex', text(' | regexReplaceAll "x" ""')),
  ];
  const Identities = numbered(copies, (i) => ({ Name: `id${i}`, Audience: ['test'], File: true, TTL: 2 * SECOND }));
  const allocId = await runJob(region, 'renewals', { Tasks: [task({ Templates, Identities })] });
  const read = (path: string): Promise<string> => readAllocFile(region, allocId, `main/${path}`);
  const lock = (path: string, operation: string, Lock: object): Promise<{ Lock: object }> =>
    server.json('PUT', `/v1/var/locks/${path}?lock-${operation}`, { Lock });
  const held = await lock('held', 'acquire', { TTL: '1h' });
  return {
    heartbeats: counted(() => client.metric('nomad_client_heartbeat')),
    'template renders': driven(async (serial) => {
      await write(serial);
      for (const name of ['simple', 'complex'])
        await eventually(async () => equal(await read(`local/${name}`), `${serial}`));
    }),
    'identity renewals': observed(() => Promise.all(Identities.map(({ Name }) => read(`secrets/nomad_${Name}.jwt`)))),
    'renewals of the server certificate': certificateRenewals(region, 'server'),
    'renewals of the client certificate': certificateRenewals(region, 'client'),
    'lock renewals': driven(() => lock('held', 'renew', held.Lock)),
    'released locks': driven(async (serial) => {
      const { Lock } = await lock(`${serial}`, 'acquire', { TTL: '1h' });
      await lock(`${serial}`, 'release', Lock);
      await server.json('DELETE', `/v1/var/locks/${serial}`);
    }),
  };
}

const certificateRenewals = (region: ProbedRegion, role: 'server' | 'client'): Activity =>
  driven(async () => {
    const before = await readFile(region.certificateFiles[role], 'utf8');
    await region[role].json('PUT', '/v1/agent/tls/renew', {});
    await eventually(async () => notEqual(await readFile(region.certificateFiles[role], 'utf8'), before));
  });

/** Renewals of Vault's tokens and leases. The region reaches Vault through `proxy`, which listens at `address`. */
export async function startVaultRenewals(
  region: ProbedRegion,
  copies: number,
  { vault, proxy, address }: { readonly vault: VaultServer; readonly proxy: SecretsProxy; readonly address: string },
): Promise<Activities> {
  // Vault does not trust the region's CA, so the proxy serves the keys.
  const keys = await region.server.text('/.well-known/jwks.json');
  proxy.faults.set('GET /jwks', (response) => response.setHeader('Content-Type', 'application/json').end(keys));
  const policy = 'path "broker/*" { capabilities = ["read"] }';
  await trustWorkloads(vault, `${address}/jwks`, { policy, role: { token_period: '3s' } });
  const connection = { connection_uri: address, username: 'u', password: 'p', verify_connection: false };
  await vault.request('PUT', 'sys/mounts/broker', { type: 'rabbitmq' });
  await vault.request('PUT', 'broker/config/connection', connection);
  await vault.request('PUT', 'broker/config/lease', { ttl: '3s' });
  await vault.request('PUT', 'broker/roles/app', { tags: 'none' });
  const Templates = [template('lease', '{{ (secret "broker/creds/app").LeaseID }}')];
  await runJob(region, 'vault', {
    Tasks: numbered(copies, (i) => task({ Name: `task-${i}`, Vault: { ChangeMode: 'noop' }, Templates })),
  });
  return {
    'renewals of Vault tokens': counted(() => proxy.count('/auth/token/renew-self')),
    'renewals of Vault leases': counted(() => proxy.count('/sys/leases/renew')),
  };
}
