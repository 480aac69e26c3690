import { afterAll, expect, test } from '@jest/globals';
import { eventually, ownLoopbackHost, skipUnless } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { execFileSync } from 'node:child_process';
import { JobWriter } from '../chaos/job-writer.js';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { get, getJson } from '../kit/requests.js';

/** Paths of etcd programs, in the order of a supported upgrade. */
const [FIRST, ...LATER] = process.env['STEPPE_TEST_ETCD_UPGRADE']?.split(delimiter) ?? [];
const withPrograms = skipUnless(test, LATER.length > 0, 'STEPPE_TEST_ETCD_UPGRADE is not set');

const cluster = new Cluster();
const hosts = new Map(['a', 'b', 'c'].map((name) => [name, ownLoopbackHost()]));
const running = new Map<string, BuiltAgent>();
const urls = (): readonly string[] => [...running.values()].map(({ url }) => url);

afterAll(() => cluster.stop());

/** Starts or restarts a server, and waits until it is healthy with this program. */
async function run(name: string, program: string, expectServers = 3): Promise<void> {
  const before = running.get(name);
  running.delete(name);
  if (before !== undefined) await before.stop();
  const agent = await cluster
    .addServer({
      name,
      host: hosts.get(name) ?? '',
      seeds: [...hosts.values()],
      server: `bootstrap_expect = ${expectServers} raft_multiplier = 2 state { engine = "etcd" etcd { program = "${program}" } }`,
      config: 'autopilot { server_stabilization_time = "1s" }',
    })
    .start();
  running.set(name, agent);
  const [, version] = /etcd Version: (\S+)/.exec(execFileSync(program, ['--version'], { encoding: 'utf8' })) ?? [];
  await eventually(async () => {
    expect(await get(`${agent.url}/v1/agent/health`)).toMatchObject({ status: 200 });
    const notes: unknown = JSON.parse(readFileSync(join(cluster.directory, name, 'server/etcd/member.json'), 'utf8'));
    expect(notes).toMatchObject({ etcd: { last: version } });
  });
}

withPrograms(
  'three servers upgrade etcd one at a time, can roll the first one back, and lose no write',
  async () => {
    let current = FIRST ?? '';
    // Later servers join as learners, whose promotion some releases of 3.5 store incompletely.
    await run('a', current, 1);
    for (const name of ['b', 'c']) await run(name, current);
    await eventually(async () => {
      const { Servers } = await getJson<{ Servers: { Voter: boolean }[] }>(
        `${urls()[0]}/v1/operator/raft/configuration`,
      );
      expect(Servers.filter(({ Voter }) => Voter)).toHaveLength(3);
    });
    const writer = new JobWriter(urls, { pauseMs: 250 });
    try {
      for (const next of LATER) {
        const steps = [
          ['a', next],
          ['a', current],
          ['a', next],
          ['b', next],
          ['c', next],
        ] as const;
        for (const [name, program] of steps) {
          await run(name, program);
          const { acknowledged } = writer;
          await eventually(() => expect(writer.acknowledged).toBeGreaterThan(acknowledged + 20));
        }
        current = next;
      }
    } finally {
      await writer.stop();
    }
    for (const url of urls()) expect(await writer.lost(url)).toEqual([]);
  },
  900_000,
);
