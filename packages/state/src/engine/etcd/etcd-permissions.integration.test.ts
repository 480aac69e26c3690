import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { GrpcStatus } from '@steppe/runtime/grpc/internal';
import { eventually, RecordingLogger, skipUnless } from '@steppe/testing';
import { Secret, SteppeError } from '@steppe/values';
import { EtcdCluster, HAS_ETCD } from '../../testing/etcd-cluster.js';
import { EtcdEngines, put, runtime } from '../../testing/etcd-engines.js';
import { ALARM, COMPACT, STATUS } from './etcd-calls.js';
import { EtcdClient, grpcCodeOf } from './etcd-client.js';
import { etcdKeys } from './etcd-keys.js';

const suite = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const cluster = new EtcdCluster({ network: '127.91.22', flags: ['--bcrypt-cost=4'] });
const engines = new EtcdEngines(cluster);
const userOf = (name: string) => ({ name, password: new Secret(name) });
const space = { historyMs: 50, checkMs: 20 };

async function post(path: string, body: object): Promise<void> {
  const reply = await fetch(`http://${cluster.addresses[0]}/v3/auth/${path}`, {
    method: 'POST',
    body: JSON.stringify(body),
  });
  if (!reply.ok) throw new Error(`${path}: ${await reply.text()}`);
}

beforeAll(async () => {
  if (!HAS_ETCD) return;
  await cluster.start();
  for (const name of ['root', 'steppe']) {
    await post('user/add', { name, password: name });
    await post('role/add', { name });
    await post('user/grant', { user: name, role: name });
  }
  await post('role/grant', {
    name: 'steppe',
    perm: { permType: 'READWRITE', key: btoa('/test/'), range_end: btoa('/test0') },
  });
  await post('enable', {});
});
afterAll(() => engines.stop());

/** Opens an engine that leads, and writes a row. */
async function lead(client: EtcdClient) {
  const prefix = engines.newPrefix();
  const key = etcdKeys(prefix).leader;
  const { header } = await client.txn({ compare: [], success: [{ put: { key, value: 'x' } }], failure: [] });
  const logger = new RecordingLogger();
  const fence = { key, createRevision: header?.revision ?? 0 };
  const { engine } = await engines.openedAt(prefix, () => fence, { client, logger, space });
  const revision = await engine.append([put('a')]);
  const isCompacted = async (): Promise<boolean> => {
    await engine.append([put('a')]);
    return client.range({ key, revision }).then(
      () => false,
      (error: unknown) => grpcCodeOf(error) === GrpcStatus.outOfRange,
    );
  };
  return { engine, logger, isCompacted };
}

/** Refuses calls as the releases of etcd do that reserve them for the role `root`. */
class RestrictedClient extends EtcdClient {
  readonly denied = new Set<unknown>([STATUS, ALARM, COMPACT]);
  refusedCompactions = 0;

  override ask: EtcdClient['ask'] = async (call, ...rest) => {
    if (!this.denied.has(call)) return super.ask(call, ...rest);
    if (call.path === COMPACT.path) this.refusedCompactions += 1;
    throw new SteppeError({ code: 'STATE_STORAGE_FAILED' }, 'etcd refused: etcdserver: permission denied');
  };
}

suite('a user without the role root', () => {
  test('gets its history compacted or a warning, whichever this etcd permits', async () => {
    const { engine, isCompacted } = await lead(engines.newClient({ user: userOf('steppe') }));
    await eventually(async () => {
      if (!(await isCompacted())) expect(engine.trouble?.message).toContain("grant etcd's user the role root");
    });
    await engine.close();
  });

  test('is warned once about each refused call, and compacts without Status as soon as it may', async () => {
    const client = new RestrictedClient({ addresses: cluster.addresses, user: userOf('root') }, runtime);
    const { engine, logger, isCompacted } = await lead(client);
    await eventually(() => expect(client.refusedCompactions).toBeGreaterThan(3));
    expect(engine.trouble).toEqual({ message: expect.stringContaining('compact_after = "0s"'), isWritable: true });
    expect(logger.messages('warn')).toEqual([
      'cannot monitor etcd disk usage',
      'cannot monitor etcd disk usage',
      engine.trouble?.message,
    ]);
    client.denied.delete(COMPACT);
    await eventually(async () => expect([await isCompacted(), engine.trouble]).toEqual([true, undefined]));
    await engine.close();
  });
});
