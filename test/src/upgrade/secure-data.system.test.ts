import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { noMetrics, silentLogger, SystemClock } from '@steppe/runtime';
import { EngineStateStore, LmdbEngine, type StateSnapshot } from '@steppe/state';
import { REGION_IDENTITY, RESTART_SLOTS } from '@steppe/state/internal';
import { eventually, MockServer, removeDirectory } from '@steppe/testing';
import { X509Certificate } from 'node:crypto';
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { dirname, join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';
import type { AllocationStub } from './region-operator.js';
import { SECURE_RELEASES } from './releases.js';
import { RECORDED_MS, SecureRegion, type Issued } from './secure-region.js';
import { NAMESPACE_IMPORT } from './secure-workload.js';
import { extract, NEUTRAL, secureArchiveOf } from './stored-regions.js';

/** Later than the end of any recording, and before anything is collected. */
const NOW_MS = RECORDED_MS + 20 * 60_000;
const SETUP_FILE = /\.hcl$|\.pem$|-keys\/|connection\.json$/;
const ADDED_FIELDS = new Set(['regionId', 'dnsNamespaces', 'serversFile']);

// The tests of a release are the steps of one story.
describe.each(SECURE_RELEASES)('the machines that %s has set up', (release) => {
  // Vault is sealed, so a task can get its token and secrets only from the records.
  const sealedVault: RequestListener = (_, response) => response.writeHead(503).end('{"errors":["Vault is sealed"]}');
  let region: SecureRegion;
  let issued: Issued;
  let stored: StateSnapshot;
  let files: readonly string[];
  let auditLog: string;

  function fileNamed(end: string): string {
    const found = files.find((name) => name.endsWith(end));
    if (found === undefined) throw new Error(`the archive has no ${end}`);
    return found;
  }

  /** Reads the tables that no route shows, while the server is stopped. */
  async function readState(): Promise<StateSnapshot> {
    const deps = { clock: new SystemClock(), logger: silentLogger, metrics: noMetrics };
    const engine = new LmdbEngine({ folder: dirname(region.path(fileNamed('state.mdb'))) }, deps);
    const state = new EngineStateStore({ tables: [REGION_IDENTITY, RESTART_SLOTS] }, { ...deps, engine });
    await state.start();
    const snapshot = state.snapshot();
    await state.stop();
    return snapshot;
  }

  async function expectReplies(): Promise<void> {
    expect(await region.request('/v1/operator/state/unreadable')).toEqual([]);
    const replies: Record<string, unknown> = {};
    for (const path of Object.keys(issued.replies)) replies[path] = await region.request(path);
    expect(replies).toMatchObject(issued.replies);
  }

  beforeAll(async () => {
    const directory = extract(secureArchiveOf(release));
    region = new SecureRegion(release, { directory, checkout: root, nowMs: NOW_MS });
    files = readdirSync(directory, { recursive: true, encoding: 'utf8' });
    for (const file of ['server/server.hcl', 'worker/worker.hcl']) {
      const moved = region.read(file).replaceAll(join(NEUTRAL, `${release}-secure`), directory);
      // The mock also stands in for Consul, so that the agents leave one on this machine alone.
      const mock = `${region.hosts.vault}:8200`;
      writeFileSync(
        region.path(file),
        `${moved.replace(/(?<=http:\/\/)[\d.]+:8200/, mock)}consul { address = "${mock}" }\n`,
      );
    }
    for (const end of ['secrets/vault_token', 'local/passwords']) rmSync(region.path(fileNamed(end)));
    issued = JSON.parse(region.read('issued.json')) as Issued;
    auditLog = region.read('server/audit.log');
    stored = await readState();
    await MockServer.start(sealedVault, { host: region.hosts.vault, port: 8200 });
  });

  afterAll(async () => {
    await region.stop();
    removeDirectory(region.directory);
  });

  test('`init` and `join` start the agents, and only add fields to their files', async () => {
    const contentOf = (name: string): unknown =>
      name.endsWith('.json')
        ? JSON.parse(region.read(name), (key, value: unknown) => (ADDED_FIELDS.has(key) ? undefined : value))
        : region.read(name);
    const certificate = fileNamed('worker/worker-data/agent-cert.pem');
    const released = new X509Certificate(region.read(certificate));
    const read = (): readonly unknown[] =>
      files.filter((name) => SETUP_FILE.test(name) && name !== certificate).map(contentOf);
    const before = read();
    expect(await region.init()).toContain('The server server is ready.');
    expect(await region.join('worker', issued.joinToken)).toContain('The client worker is ready.');
    expect(read()).toEqual(before);
    // The release left out the client's address, because its route to the server has another source.
    const renewed = new X509Certificate(region.read(certificate));
    expect(renewed.subjectAltName).toBe(`${released.subjectAltName}, IP Address:${region.hosts.worker}`);
    expect(renewed.publicKey.equals(released.publicKey)).toBe(true);
  });

  test('the API gives the responses of the release, with the rotated gossip key', async () => {
    await expectReplies();
    const { Keys } = await region.request<{ Keys: object }>('/v1/agent/keyring/list');
    expect(Object.keys(Keys).map((key) => region.read('server/server.hcl').includes(key))).toEqual([false]);
  });

  test('the saved connections have the management token, and that of a login', async () => {
    expect(await region.run('server', ['acl', 'token', 'self'])).toMatch(/Type += management/);
    expect(await region.run('worker', ['acl', 'token', 'self'])).toContain('JWT-ci');
  });

  test('a task starts with its Vault token and secrets while Vault is sealed', async () => {
    await eventually(() => {
      expect(region.read(fileNamed('secrets/vault_token'))).toBe(issued.vaultToken);
      expect(region.read(fileNamed('local/passwords'))).toBe('for-block for-template');
      const output = fileNamed('local/passwords').replace('main/local/passwords', 'alloc/logs/main.stdout.0');
      expect(region.read(output)).toMatch(/^pid \d+\npid \d+\n/);
    });
  });

  test('the restart slot names its group and one of its allocations', async () => {
    const slots = stored.rows(RESTART_SLOTS);
    expect(slots).toMatchObject([{ group: '["default","slow","g"]' }]);
    expect(slots[0]?.deadlineAtMs).toBeGreaterThan(NOW_MS);
    expect(await region.request(`/v1/allocation/${slots[0]?.allocId}`)).toMatchObject({ JobID: 'slow' });
  });

  test('a login gets the policy of the binding rule, with its rule for the extension', async () => {
    const login = { AuthMethodName: 'ci', LoginToken: issued.loginJwt };
    const { SecretID } = await region.request<{ SecretID: string }>('/v1/acl/login', login, '');
    expect(await region.request('/v1/acme/rack/stored', undefined, SecretID)).toMatchObject({ name: 'stored' });
    await expect(region.request('/v1/acme/rack/other', undefined, SecretID)).rejects.toThrow('403');
  });

  test('the event subscriber continues', async () => {
    await region.request('/v1/node/pool/later', { Name: 'later' });
    await eventually(async () => expect(await region.request('/v1/acme/rack/later')).toMatchObject({ name: 'later' }));
  });

  test('a join token admits another machine, unless it was revoked', async () => {
    const flags = ['-no-start', '-http-port=4656'];
    await expect(region.join('late', issued.revokedJoinToken, ...flags)).rejects.toThrow('the join token was revoked');
    await region.join('late', issued.joinToken, ...flags);
    expect(existsSync(region.path('late/worker-data/agent-cert.pem'))).toBe(true);
  });

  test('a repeated import changes nothing, and a held job runs once it is released', async () => {
    expect(await region.request('/v1/operator/import', NAMESPACE_IMPORT)).toMatchObject([{ Outcome: 'unchanged' }]);
    const allocations = (): Promise<readonly AllocationStub[]> => region.request('/v1/job/held/allocations');
    expect(await allocations()).toEqual([]);
    await region.run('server', ['import', 'release', 'held']);
    await eventually(async () => expect(await allocations()).toMatchObject([{ ClientStatus: 'running' }]));
  });

  test("the server's audit log has the namespace of a read that it forwards to a node", async () => {
    await region.run('server', ['alloc', 'logs', '-job', 'held']);
    await eventually(() => expect(region.read('server/audit.log')).toMatch(/fs\/logs\/[\w-]+","Namespace":"default"/));
  });

  test('a login of the release ends with its method', async () => {
    await region.run('server', ['acl', 'auth-method', 'delete', 'ci']);
    await expect(region.run('worker', ['acl', 'token', 'self'])).rejects.toThrow(/403|Permission denied/);
  });

  test('a node that the release has admitted loses its certificate and its join token by an eviction', async () => {
    const report = await region.run('server', ['node', 'evict', 'worker']);
    expect(report).toContain('refuse its secret, its certificate');
    expect(report).toContain('vault-role');
    await expect(region.join('renamed', issued.joinToken, '-no-start', '-http-port=4657')).rejects.toThrow(
      'was revoked',
    );
  });

  test('the region keeps its identity, and the audit log its chain', async () => {
    await region.stop();
    expect(stored.rows(REGION_IDENTITY)).toHaveLength(1);
    expect((await readState()).rows(REGION_IDENTITY)).toEqual(stored.rows(REGION_IDENTITY));
    const continued = region.read('server/audit.log');
    expect(continued.slice(0, auditLog.length)).toBe(auditLog);
    expect(continued.slice(auditLog.length)).toContain('/v1/node/pool/later');
    expect(await region.run('server', ['audit', 'verify', region.path('server/audit.log')])).toContain('all unchanged');
  });

  test('the snapshot brings back the state of the release', async () => {
    await region.init();
    await region.run('server', ['operator', 'snapshot', 'restore', region.path('state.snap')]);
    await eventually(expectReplies);
  });
});
