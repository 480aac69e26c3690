import { afterAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { getJson, request } from '../kit/requests.js';
import { shell, startSingleNode } from '../kit/single-node.js';

const cluster = new Cluster();
const node = cluster.add();
afterAll(() => cluster.stop('SIGTERM'));

const CLIENT =
  'client { options { "driver.allowlist" = "raw_exec" "driver.raw_exec.enable" = "1" "alloc_dir.mounts" = "false" } }';

/** Registers a version of the job. @returns the id of its allocation, once that runs */
async function deploy(version: number): Promise<string> {
  const script = `echo ${version} >>local/versions; while sleep 0.1; do echo $$; done`;
  const Tasks = [{ Name: 'main', Driver: 'raw_exec', Config: shell(script) }];
  const Job = {
    ID: 'web',
    TaskGroups: [{ Name: 'g', Update: { MaxParallel: 0 }, EphemeralDisk: { Sticky: true }, Tasks }],
  };
  await request(`${node.url}/v1/jobs`, { method: 'PUT', body: { Job } });
  return eventually(async () => {
    const all = await getJson<{ ID: string; JobVersion: number; ClientStatus: string }[]>(
      `${node.url}/v1/job/web/allocations`,
    );
    const found = all.find(({ JobVersion, ClientStatus }) => JobVersion === version && ClientStatus === 'running');
    if (found === undefined) throw new Error(JSON.stringify(all));
    return found.ID;
  });
}

test('an allocation in the directory of earlier releases keeps running, hands over its disk and is collected', async () => {
  const [legacy, current] = [join(node.dataDir, 'client/alloc'), join(node.dataDir, 'alloc')];
  await startSingleNode(node, `${CLIENT} client { alloc_dir = "${legacy}" }`);
  const old = await deploy(0);
  await node.stop('SIGKILL');
  await startSingleNode(node, CLIENT);

  const pids = async (): Promise<readonly string[]> =>
    (await request(`${node.url}/v1/client/fs/cat/${old}?path=alloc/logs/main.stdout.0`)).text.match(/^\d+\n/gm) ?? [];
  const { length } = await pids();
  await eventually(async () => expect((await pids()).length).toBeGreaterThan(length + 1));
  expect(new Set(await pids()).size).toBe(1);

  const successor = await deploy(1);
  await eventually(async () => {
    expect(readFileSync(join(current, successor, 'main/local/versions'), 'utf8')).toBe('0\n1\n');
    await request(`${node.url}/v1/client/allocation/${old}/gc`, { method: 'PUT' });
    expect(existsSync(join(legacy, old))).toBe(false);
  });
});
