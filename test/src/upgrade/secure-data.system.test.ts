import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createCertificateRequest, createKey } from '@steppe/certificates';
import { noMetrics, silentLogger, SystemClock } from '@steppe/runtime';
import { EngineStateStore, LmdbEngine, type StateSnapshot } from '@steppe/state';
import { CSI_ATTACHERS, REGION_IDENTITY, RESTART_SLOTS } from '@steppe/state/internal';
import { eventually, MockServer, removeDirectory, skipUnless } from '@steppe/testing';
import { X509Certificate } from 'node:crypto';
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { dirname, join } from 'node:path';
import { CsiFixture } from '../csi/fixture.js';
import { OtlpReceiver } from '../otlp/otlp-receiver.js';
import { root } from '../workspace/workspace-dirs.js';
import { CNI_ADDRESS, CSI_SECRETS, OTLP_PORT, UPLOADED } from './node-workload.js';
import type { Evicted } from './recovery-workload.js';
import type { AllocationStub } from './region-operator.js';
import { isSince, replayed, SECURE_RELEASES } from './releases.js';
import { NOW_MS, SecureRegion, type Issued } from './secure-region.js';
import { BRIEF_LOCK, NAMESPACE_IMPORT } from './secure-workload.js';
import { extract, NEUTRAL, secureArchiveOf } from './stored-regions.js';

const SETUP_FILE = /\.hcl$|\.pem$|-keys\/|connection\.json$/;
/** The files that name the directory of the recording. */
const HAS_PATHS = /^(server\/server|worker\/worker)\.hcl$|\/(cni|plugins)\/[\w-]+\.json$/;
const ADDED_FIELDS = new Set(['outerAddress', 'closesPorts', 'regionId', 'dnsNamespaces', 'serversFile']);

const asRoot = skipUnless(test, process.getuid?.() === 0, 'needs root');

// The tests of a release are the steps of one story.
describe.each(replayed(SECURE_RELEASES))('the machines that %s has set up', (release) => {
  // Vault is sealed, so a task can get its token and secrets only from the records.
  const sealedVault: RequestListener = (_, response) => response.writeHead(503).end('{"errors":["Vault is sealed"]}');
  let region: SecureRegion;
  let issued: Issued;
  let stored: StateSnapshot;
  let files: readonly string[];
  let auditLog: string;
  let csi: CsiFixture;
  const receiver = new OtlpReceiver();
  const isOf030 = isSince(release, '4397b76a');
  const isOf050 = isSince(release, '9ace4ac8');

  function fileNamed(end: string): string {
    const found = files.find((name) => name.endsWith(end));
    if (found === undefined) throw new Error(`the archive has no ${end}`);
    return found;
  }

  const readNextCa = (): string =>
    (JSON.parse(region.read(fileNamed('tls/rotation.json'))) as { certificate: string }).certificate;

  const readOutput = (allocation: AllocationStub | undefined): string =>
    region.read(`worker/worker-data/alloc/${allocation?.ID}/alloc/logs/main.stdout.0`);

  /** Reads the tables that no route shows, while the server is stopped. */
  async function readState(): Promise<StateSnapshot> {
    const deps = { clock: new SystemClock(), logger: silentLogger, metrics: noMetrics };
    const engine = new LmdbEngine({ folder: dirname(region.path(fileNamed('state.mdb'))) }, deps);
    const state = new EngineStateStore(
      { tables: [CSI_ATTACHERS, REGION_IDENTITY, RESTART_SLOTS] },
      { ...deps, engine },
    );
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
    for (const file of files.filter((name) => HAS_PATHS.test(name))) {
      writeFileSync(region.path(file), region.read(file).replaceAll(join(NEUTRAL, `${release}-secure`), directory));
    }
    for (const file of ['server/server.hcl', 'worker/worker.hcl']) {
      // The mock also stands in for Consul, so that the agents leave one on this machine alone.
      const mock = `${region.hosts.vault}:8200`;
      writeFileSync(
        region.path(file),
        `${region.read(file).replace(/(?<=http:\/\/)[\d.]+:8200/, mock)}consul { address = "${mock}" }\n`,
      );
    }
    for (const end of ['secrets/vault_token', 'local/passwords']) rmSync(region.path(fileNamed(end)));
    issued = JSON.parse(region.read('issued.json')) as Issued;
    auditLog = region.read('server/audit.log');
    stored = await readState();
    await MockServer.start(sealedVault, { host: region.hosts.vault, port: 8200 });
    if (!isOf030) return;
    await receiver.start({ host: region.hosts.vault, port: OTLP_PORT });
    rmSync(region.path('storage/calls'));
    csi = await CsiFixture.create(region.path('storage'));
    csi.storage.forgetMounts('worker');
    csi.storage.faults.delete('NodeUnpublishVolume');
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
    const names = files.filter((name) => SETUP_FILE.test(name) && name !== certificate);
    // The saved connections catch up with the interrupted rotation.
    const before = names.map((name) =>
      isOf030 && name.endsWith('connection-ca.pem') ? readNextCa() + region.read(name) : contentOf(name),
    );
    expect(await region.init()).toContain('The server server is ready.');
    expect(await region.join('worker', issued.joinToken)).toContain('The client worker is ready.');
    expect(names.map(contentOf)).toEqual(before);
    // 0.2.0 left out the client's address, because its route to the server has another source.
    const renewed = new X509Certificate(region.read(certificate));
    const added = isOf030 ? '' : `, IP Address:${region.hosts.worker}`;
    expect(renewed.subjectAltName).toBe(`${released.subjectAltName}${added}`);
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

  if (isOf030) {
    test('the output that the receiver had refused is shipped, and the rest is not repeated', async () => {
      const [allocation] = await region.waitForJob('files');
      await eventually(() => {
        const lines = readOutput(allocation).trimEnd().split('\n');
        expect(lines).toHaveLength(3);
        expect(receiver.bodiesOf('files')).toEqual(lines.slice(1));
      });
    });

    test('a new allocation gets the upload of its job', async () => {
      // A release may have stopped during the deployment, which blocks scaling.
      await eventually(async () =>
        expect(await region.request('/v1/job/files/deployment')).toMatchObject({ Status: 'successful' }),
      );
      await region.request('/v1/job/files/scale', { Target: { Group: 'g' }, Count: 2 });
      for (const { ID } of await region.waitForJob('files', 2)) {
        expect(region.read(`worker/worker-data/alloc/${ID}/main/local/uploaded`)).toBe(UPLOADED);
      }
    });

    asRoot('the CNI attachment is released with its recorded result, and made again', async () => {
      const calls = (): readonly string[] => region.read('cni/bin/calls').trimEnd().split('\n');
      const deletion = expect.stringMatching(new RegExp(`^DEL .*TEAM=stored.*"prevResult":.*${CNI_ADDRESS}`));
      await eventually(() => expect(calls()).toEqual([deletion, expect.stringMatching(/^ADD /)]));
      const record = fileNamed(`cni/${(await region.waitForJob('networked'))[0]?.ID}.json`);
      await region.api.json('/v1/job/networked', { method: 'DELETE' });
      await eventually(() => expect(existsSync(region.path(record))).toBe(false));
      expect(calls().slice(2)).toEqual([deletion]);
    });

    asRoot('a CSI volume is mounted again, one that was left is detached, and both can be deleted', async () => {
      const { storage } = csi;
      const [allocation] = await region.waitForJob('used');
      const callsFor = (externalId: string) =>
        storage.calls().filter(({ request }) => request['externalId'] === externalId);
      await eventually(() => {
        expect(readOutput(allocation)).toBe('stored\nstored\n');
        expect(storage.attachments.keys()).toEqual(['vol-used@worker']);
        // Only the node's record tells that this volume was still mounted.
        expect(callsFor('vol-left')).toMatchObject([
          { method: 'NodeUnpublishVolume' },
          { method: 'NodeUnstageVolume' },
          { method: 'ControllerUnpublishVolume', request: { secrets: CSI_SECRETS } },
        ]);
      });
      await region.api.json('/v1/job/used', { method: 'DELETE' });
      for (const volume of ['left', 'used']) {
        await eventually(() => region.api.json(`/v1/volume/csi/${volume}/delete`, { method: 'DELETE' }));
      }
      expect([storage.volumes.keys(), storage.mounts.keys(), storage.violations()]).toEqual([[], [], []]);
    });

    test('an evicted machine stays out, with its key and with its join token', async () => {
      const { key, joinToken, report } = JSON.parse(region.read('evicted.json')) as Evicted;
      const enroll = async (Token: string, withKey: string): Promise<string> => {
        const body = { Token, Role: 'client', Name: 'renamed', CSR: await createCertificateRequest(withKey) };
        return (await region.api.request('/v1/join/enroll', { method: 'PUT', body, token: '' })).text;
      };
      expect(await enroll(issued.joinToken, key)).toContain('evicted');
      expect(await enroll(joinToken, createKey())).toContain('revoked');
      expect(await region.request('/v1/node/evicted/evict', {})).toMatchObject(report);
    });

    test('the server still has the recent events, and the time of the last backup', async () => {
      const recorded = JSON.parse(region.read('events.json')) as readonly { Message: string }[];
      // The outcome of a deployment replaces the event of its start.
      const events = recorded.filter(({ Message }) => !/^Deployment .* started$/.test(Message));
      expect(events).not.toEqual([]);
      expect(await region.request('/v1/event/recent')).toEqual(
        expect.arrayContaining(events.map((event) => expect.objectContaining({ ...event }))),
      );
      await eventually(async () => {
        const { Gauges } = await region.request<{ Gauges: { Name: string; Value: number }[] }>('/v1/metrics');
        // Without a backup, its age is counted from 1970.
        expect(Gauges.find(({ Name }) => Name.endsWith('nomad.backup.age_seconds'))?.Value).toBeLessThan(86_400);
      });
    });
  }

  if (isOf050) {
    // The leader would write this row again, because the controller still runs.
    test('the CSI plugin is known to attach its volumes', () =>
      expect(stored.rows(CSI_ATTACHERS)).toMatchObject([{ id: 'dir' }]));

    test('an expired lock cannot be taken during its delay', () =>
      expect(region.request('/v1/var/expired?lock-acquire', BRIEF_LOCK)).rejects.toThrow('409'));
  }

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
    expect((await readState()).rows(REGION_IDENTITY)).toEqual([
      { ...stored.rows(REGION_IDENTITY)[0], terms: expect.any(Array), modifyIndex: expect.any(Number) },
    ]);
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

  if (isOf030) {
    test('the interrupted rotation of the CA is finished with the CA that it began with', async () => {
      const certificate = readNextCa();
      // The snapshot has brought back the node, whose agent is stopped.
      await region.request('/v1/node/worker/evict', {});
      expect(await region.run('server', ['tls', 'ca', 'rotate'])).toContain('Resuming the rotation');
      expect(await region.request('/v1/join/ca')).toMatchObject({ CA: certificate });
    });
  }
});
