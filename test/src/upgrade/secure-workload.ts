import { eventually, MockServer, trustWorkloads, VaultServer } from '@steppe/testing';
import { generateKeyPairSync, randomBytes, sign } from 'node:crypto';
import { appendFileSync, writeFileSync } from 'node:fs';
import { prepareNode, populateNode } from './node-workload.js';
import { backUp, beginCaRotation, evictMachine, rotateKeys } from './recovery-workload.js';
import type { AllocationStub } from './region-operator.js';
import { isSince } from './releases.js';
import { CENTURY_HOURS, NO_CONSUL, RECORDED_MS, type Issued, type SecureRegion } from './secure-region.js';
import { job, lasting } from './workload.js';

/** Has a table, an ACL resource, and an event subscriber that adds a row for each node pool. */
const EXTENSION = `import { defineRoute, json } from '@steppe/agent';
import { HttpRouteContribution } from '@steppe/agent/di';
import { AclResource, defineAclResource, EventSubscriber } from '@steppe/extension';
import { provide } from '@steppe/runtime/di';
import { defineTable } from '@steppe/state';
import { StateStore, StateTable } from '@steppe/state/di';
import { ContainerModule } from 'inversify';

const RACKS = defineTable({ name: 'racks', key: ({ name }) => name });
const rack = defineAclResource({ name: 'rack', capabilities: ['view'], policies: { read: ['view'] } });

export default () => new ContainerModule(({ bind }) => {
  bind(StateTable).toConstantValue(RACKS);
  bind(AclResource).toConstantValue(rack);
  provide(bind(EventSubscriber), { state: StateStore }, ({ state }) => ({
    name: 'racks',
    topics: ['NodePool'],
    handle: async ({ Key: name }) => void (await state.transact((tx) => tx.get(RACKS, name) ?? tx.put(RACKS, { name }))),
  }));
  provide(bind(HttpRouteContribution), { state: StateStore }, ({ state }) => ({
    routes: [defineRoute({
      path: '/v1/acme/rack/:name',
      methods: ['GET'],
      summary: 'Reads a rack.',
      acl: { requires: [rack.requires('view', { path: 'name' })], tokenErrors: 'plain' },
      handle: ({ path }) => json(state.snapshot().get(RACKS, path.name) ?? null),
    })],
  }));
});
`;

const serverSettings = (region: SecureRegion): string => `${NO_CONSUL}
server { heartbeat_grace = "1h" }
audit_log { enabled = true path = "${region.path('server/audit.log')}" }
extension "racks" { module = "./racks.mjs" }
vault { enabled = true default_identity { aud = ["vault.io"] ttl = "${CENTURY_HOURS}h" } }
`;

/** Without mounts, the keys of the Vault records are on disk, and stay with them as in a restart of the agent. */
const workerSettings = (vault: VaultServer, drivers: string): string => `${NO_CONSUL}
client {
  network_interface = "lo"
  cpu_total_compute = 4000
  options { "alloc_dir.mounts" = "false" "driver.allowlist" = "${drivers}" "fingerprint.denylist" = "consul" }
}
plugin "raw_exec" { config { enabled = true } }
vault { enabled = true address = "${vault.address}" }
`;

const VAULT_TASK = lasting(`vault {}
      secret "db" {
        provider = "vault"
        path     = "secret/data/default/secrets/block"
      }
      env { PASSWORD = "\${secret.db.password}" }
      template {
        destination = "local/passwords"
        data        = "{{ env \\"PASSWORD\\" }} {{ with secret \\"secret/data/default/secrets/template\\" }}{{ .Data.data.password }}{{ end }}"
      }`);

/** The first allocation to restart keeps its slot for hours. */
const SLOW_GROUP = `count = 2
    update {
      min_healthy_time  = "10h"
      healthy_deadline  = "11h"
      progress_deadline = "12h"
    }
    ${lasting(`template {
        destination = "local/setting"
        splay       = "0s"
        data        = "{{ with nomadVar \\"nomad/jobs/slow\\" }}{{ .setting }}{{ end }}"
      }`)}`;

/** An import that the test repeats. */
export const NAMESPACE_IMPORT = { Kind: 'namespaces', Objects: [{ Name: 'moved', CreateIndex: 7, ModifyIndex: 7 }] };

/** It expires during the recording, and its delay outlasts the tests. */
export const BRIEF_LOCK = { Items: { a: 'b' }, Lock: { TTL: '10s', LockDelay: '10h' } };

/** Their responses do not change with a restart. */
const STABLE_PATHS = [
  '/.well-known/jwks.json',
  '/v1/acl/auth-method/ci',
  '/v1/acl/binding-rules',
  '/v1/acl/policy/staff',
  '/v1/acl/tokens',
  '/v1/acme/rack/stored',
  '/v1/agent/keyring/list',
  '/v1/job/held',
  '/v1/join-tokens',
  '/v1/operator/import/held',
  '/v1/operator/import?kind=namespaces',
  '/v1/var/nomad/jobs/slow',
];
const STABLE_PATHS_OF_030 = [
  '/v1/operator/ca/rotation',
  '/v1/operator/keyring/keys',
  '/v1/uploads',
  '/v1/var/before-rotation',
];

/** Sets up both machines, uses each feature that stores something, and stops the agents. */
export async function populateSecure(region: SecureRegion): Promise<void> {
  const vault = await VaultServer.start();
  const isOf030 = isSince(region.release, '4397b76a');
  const isOf050 = isSince(region.release, '9ace4ac8');
  await initServer(region);
  // A change of the CA ends all join tokens.
  if (isOf030) await rotateKeys(region);
  if (isOf050) await region.request('/v1/var/expired?lock-acquire', BRIEF_LOCK);
  const [joinToken, revokedJoinToken] = [await region.createJoinToken(), await region.createJoinToken()];
  await region.run('server', ['join-token', 'revoke', revokedJoinToken.split('-')[2] ?? '']);
  await region.join('worker', joinToken, '-no-start');
  appendFileSync(
    region.path('worker/worker.hcl'),
    isOf030 ? workerSettings(vault, 'raw_exec,exec') + prepareNode(region) : workerSettings(vault, 'raw_exec'),
  );
  await region.join('worker', joinToken);
  await region.run('server', ['operator', 'gossip', 'keyring', 'rotate', randomBytes(32).toString('base64')]);
  await region.request('/v1/node/pool/stored', { Name: 'stored' });
  await untilContains(region, '/v1/acme/rack/stored', 'stored');
  const loginJwt = await logIn(region);
  const vaultToken = await runWithVault(region, vault);
  await importObjects(region);
  await takeRestartSlot(region);
  if (isOf030) {
    await evictMachine(region);
    await backUp(region, 1);
    await populateNode(region);
    await backUp(region, 2);
    await beginCaRotation(region);
    writeFileSync(region.path('events.json'), JSON.stringify(await region.request('/v1/event/recent')));
  }
  if (isOf050) await untilUnlocked(region);
  const replies: Record<string, unknown> = {};
  for (const path of [...STABLE_PATHS, ...(isOf030 ? STABLE_PATHS_OF_030 : [])])
    replies[path] = await region.request(path);
  const issued: Issued = { joinToken, revokedJoinToken, loginJwt, vaultToken, replies };
  writeFileSync(region.path('issued.json'), JSON.stringify(issued, undefined, 2));
  await region.run('server', ['operator', 'snapshot', 'save', region.path('state.snap')]);
  await region.stop();
  await vault.stop();
}

async function initServer(region: SecureRegion): Promise<void> {
  await region.prepareServer();
  writeFileSync(region.path('server/racks.mjs'), EXTENSION);
  appendFileSync(region.path('server/server.hcl'), serverSettings(region));
  await region.init();
}

/** Saves the token of a login in the worker's connection. @returns the JWT */
async function logIn(region: SecureRegion): Promise<string> {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 });
  const Config = {
    JWTValidationPubKeys: [publicKey.export({ format: 'pem', type: 'spki' })],
    ClaimMappings: { team: 'team' },
  };
  await region.request('/v1/acl/policy/staff', { Name: 'staff', Rules: 'rack "stored" { policy = "read" }' });
  await region.request('/v1/acl/auth-method', {
    Name: 'ci',
    Type: 'JWT',
    TokenLocality: 'local',
    MaxTokenTTL: '24h',
    Config,
  });
  await region.request('/v1/acl/binding-rule', {
    AuthMethod: 'ci',
    Selector: 'value.team == "ops"',
    BindType: 'policy',
    BindName: 'staff',
  });
  const iat = RECORDED_MS / 1_000;
  const data = [{ alg: 'RS256' }, { sub: 'builder', team: 'ops', iat, exp: iat + CENTURY_HOURS * 3_600 }]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  const jwt = `${data}.${sign('sha256', Buffer.from(data), privateKey).toString('base64url')}`;
  await region.run('worker', ['login', '-method=ci', `-login-token=${jwt}`, '-save']);
  return jwt;
}

/** @returns the task's Vault token */
async function runWithVault(region: SecureRegion, vault: VaultServer): Promise<string> {
  // Vault does not trust the region's CA, so it gets the public keys without TLS.
  const keys = JSON.stringify(await region.request('/.well-known/jwks.json'));
  const keyServer = await MockServer.start((_, response) => response.end(keys), {
    host: region.hosts.vault,
    port: 8080,
  });
  await trustWorkloads(vault, `http://${region.hosts.vault}:8080`, { role: { token_period: '720h' } });
  for (const user of ['block', 'template']) {
    await vault.request('PUT', `secret/data/default/secrets/${user}`, { data: { password: `for-${user}` } });
  }
  const [allocation] = await runJob(region, 'secrets', VAULT_TASK);
  await keyServer.close();
  return region.read(`worker/worker-data/alloc/${allocation?.ID}/main/secrets/vault_token`);
}

/** Sends what `steppe import nomad` would. */
async function importObjects(region: SecureRegion): Promise<void> {
  const held = await region.request('/v1/jobs/parse', { JobHCL: job('held', '', lasting()), Canonicalize: true });
  await region.request('/v1/operator/import', NAMESPACE_IMPORT);
  await region.request('/v1/operator/import', {
    Kind: 'jobs',
    Objects: [{ Version: 0, Versions: [held], Submissions: [] }],
  });
  await untilContains(region, '/v1/operator/import/held', 'held');
}

async function takeRestartSlot(region: SecureRegion): Promise<void> {
  await region.request('/v1/var/nomad/jobs/slow', { Items: { setting: 'first' } });
  await runJob(region, 'slow', SLOW_GROUP, 2);
  await region.request('/v1/var/nomad/jobs/slow', { Items: { setting: 'second' } });
  await untilContains(region, '/v1/job/slow/allocations', 'Waiting to restart');
  await untilContains(region, '/v1/job/slow/allocations', '"Restarts":1');
}

async function runJob(region: SecureRegion, id: string, group: string, count = 1): Promise<readonly AllocationStub[]> {
  await region.request('/v1/jobs', { Job: await region.request('/v1/jobs/parse', { JobHCL: job(id, '', group) }) });
  return region.waitForJob(id, count);
}

const untilUnlocked = (region: SecureRegion): Promise<void> =>
  eventually(async () => {
    if ((await region.request<{ Lock?: object }>('/v1/var/expired')).Lock) throw new Error('the lock has not expired');
  });

const untilContains = (region: SecureRegion, path: string, text: string): Promise<void> =>
  eventually(async () => {
    const reply = JSON.stringify(await region.request(path));
    if (!reply.includes(text)) throw new Error(`${path} is still ${reply}`);
  });
