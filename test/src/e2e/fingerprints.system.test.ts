import { afterAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { get, getJson, request } from '../kit/requests.js';
import { shell, startSingleNode } from '../kit/single-node.js';

const cluster = new Cluster();
const node = cluster.add();
afterAll(() => cluster.stop('SIGTERM'));

const fault = join(cluster.directory, 'fault');
/** Makes `statfs` fail in the agent while the file `fault` exists. */
const FAULTY_DISK = `
  import { existsSync, promises } from 'node:fs';
  import { syncBuiltinESMExports } from 'node:module';
  const real = promises.statfs;
  promises.statfs = (...args) => (existsSync('${fault}') ? Promise.reject(new Error('I/O error')) : real(...args));
  syncBuiltinESMExports();`;

interface Listed {
  readonly ID: string;
  readonly ClientStatus: string;
}

async function submit(ID: string, Type: string): Promise<void> {
  const Tasks = [
    { Name: 'main', Driver: 'raw_exec', Config: shell('exec sleep 600'), Resources: { CPU: 1, MemoryMB: 32 } },
  ];
  const Constraints = [{ LTarget: '${attr.unique.storage.volume}', Operand: 'is_set' }];
  const body = { Job: { ID, Type, Constraints, TaskGroups: [{ Name: 'g', Tasks }] } };
  expect((await request(`${node.url}/v1/jobs`, { method: 'PUT', body })).status).toBe(200);
}

const allocations = (): Promise<readonly Listed[]> => getJson(`${node.url}/v1/allocations`);

const running = (count: number): Promise<readonly string[]> =>
  eventually(async () => {
    const found = await allocations();
    expect(found).toMatchObject(
      Array.from({ length: count }, () => ({
        ClientStatus: 'running',
        DesiredStatus: 'run',
        TaskStates: { main: { Restarts: 0 } },
      })),
    );
    return found.map(({ ID }) => ID);
  });

test('a node whose fingerprint fails after a restart keeps its allocations, and takes new ones once it succeeds', async () => {
  const preload = join(cluster.directory, 'faulty-disk.mjs');
  writeFileSync(preload, FAULTY_DISK);
  const start = () =>
    startSingleNode(node, 'plugin "raw_exec" { config { enabled = true } }', { NODE_OPTIONS: `--import=${preload}` });
  await start();
  await submit('service', 'service');
  await submit('system', 'system');
  const before = await running(2);
  await node.stop('SIGTERM');

  writeFileSync(fault, '');
  await start();
  const reason = 'fingerprint "storage" failed: I/O error';
  await eventually(async () =>
    expect(await getJson(`${node.url}/v1/nodes`)).toMatchObject([
      { Status: 'initializing', StatusDescription: reason },
    ]),
  );
  const health = await get(`${node.url}/v1/agent/health?type=client`);
  expect([health.status, JSON.parse(health.text)]).toEqual([500, { client: { ok: false, message: reason } }]);
  await submit('later', 'service');
  await eventually(async () =>
    expect(await getJson(`${node.url}/v1/job/later/evaluations`)).toContainEqual(
      expect.objectContaining({ Status: 'blocked' }),
    ),
  );

  rmSync(fault);
  expect(await running(3)).toEqual(expect.arrayContaining([...before]));
  expect((await get(`${node.url}/v1/agent/health?type=client`)).status).toBe(200);
});
