// @needs real-time
// @needs registry
import { afterAll, expect, test } from '@jest/globals';
import { isAlive } from '@steppe/runtime/internal';
import { eventually, ownLoopbackHost, programOnPath } from '@steppe/testing';
import { describeWith } from '../interop/describe-with-program.js';
import { ApiClient } from '../kit/api-client.js';
import { stopCheckingResponses } from '../openapi/check-responses.js';
import { version } from '../workspace/version.js';
import { root } from '../workspace/workspace-dirs.js';
import { MANAGEMENT_TOKEN, type AllocationStub, type RegionOperator } from './region-operator.js';
import { startRelease, type AgentPlan } from './release-agents.js';
import { buildRelease, LAST_RELEASE } from './releases.js';
import { fetchTemplate, registerLongJob, templateFor } from './storage-format.js';
import { emptyRegion } from './stored-regions.js';
import { jobFiles, populate, READER_TOKEN } from './workload.js';

/** The suite builds the last release, which takes minutes, so it runs only on request. */
const ETCD = process.env['STEPPE_TEST_UPGRADE'] === '1' ? programOnPath('etcd') : undefined;
/** The nodes start before ACLs are bootstrapped, so they cannot have introduction tokens. */
const ADMIT_NODES = 'client_introduction { enforcement = "warn" }';
const LASTING = new Set(['web', 'everywhere', 'rich']);

/** Each lasting allocation with the pids that its task has printed, read from its node. */
async function fetchTasks(region: RegionOperator): Promise<readonly unknown[]> {
  return eventually(async () => {
    const all = await region.json<readonly AllocationStub[]>('/v1/allocations');
    return Promise.all(
      all
        .filter(({ JobID }) => LASTING.has(JobID))
        .map(async ({ ID, ClientStatus, DesiredStatus, TaskStates }) => {
          const path = `/v1/client/fs/cat/${ID}?path=alloc/logs/main.stdout.0`;
          const { text } = await region.request(path, { token: MANAGEMENT_TOKEN });
          expect(text).toMatch(/^pid \d+\n/);
          const isRunning = isAlive(Number(/\d+/.exec(text)?.[0]));
          return { ID, ClientStatus, DesiredStatus, restarts: TaskStates?.['main']?.Restarts, text, isRunning };
        }),
    );
  });
}

/** Runs a new job on every node, which needs the leader, a scheduler and all nodes. */
async function probe(region: RegionOperator, id: string, nodes: number): Promise<void> {
  const task = { Name: 'main', Driver: 'raw_exec', Config: { command: '/bin/true' } };
  const Job = { ID: id, Type: 'sysbatch', TaskGroups: [{ Name: 'g', Tasks: [task] }] };
  // A sysbatch job skips the nodes that are not ready.
  await region.waitForNodes(nodes);
  await eventually(() => region.put('/v1/jobs', { Job }));
  await region.allocations(id, 'complete', nodes);
}

describeWith(ETCD, 'needs STEPPE_TEST_UPGRADE=1 and etcd')('a region of the last release', () => {
  const hosts = [ownLoopbackHost(), ownLoopbackHost(), ownLoopbackHost()];
  // On a busy machine, a restart can outlast the default grace period, after which the node's tasks would be replaced.
  const server = `bootstrap_expect = 3\nheartbeat_grace = "10m"\nraft_multiplier = 2\n${ADMIT_NODES}\nserver_join {\nretry_join = ${JSON.stringify(hosts)}\nretry_interval = "1s"\n}`;
  const client = `servers = ${JSON.stringify(hosts.map((host) => `${host}:4647`))}`;
  const servers: readonly AgentPlan[] = hosts.map((host, i) => ({ name: `s${i}`, host, server }));
  const nodes: readonly AgentPlan[] = [0, 1].map((i) => ({ name: `c${i}`, host: ownLoopbackHost(), client }));
  let region: RegionOperator | undefined;
  afterAll(() => region?.cluster.stop());

  test('is upgraded one agent at a time, and no task restarts', async () => {
    stopCheckingResponses();
    const old = buildRelease(LAST_RELEASE);
    const own = emptyRegion(hosts[0] ?? '');
    region = own;
    await Promise.all([...servers, ...nodes].map((agent) => startRelease(own.cluster, old, agent)));
    await populate(own, LAST_RELEASE, old, nodes.length);
    await registerLongJob(own, templateFor('own-etcd'));
    const tasks = await fetchTasks(own);
    expect(tasks).toMatchObject(
      Array.from({ length: 5 }, () => ({ ClientStatus: 'running', restarts: 0, isRunning: true })),
    );

    // One node before the servers and one after them, so that each version serves the other.
    for (const agent of [...nodes.slice(0, 1), ...servers, ...nodes.slice(1)]) {
      await own.cluster.agent(agent.name).stop('SIGTERM');
      await startRelease(own.cluster, root, agent);
      await own.until<{ Healthy: boolean; FailureTolerance: number }>(
        '/v1/operator/autopilot/health',
        ({ Healthy, FailureTolerance }) => Healthy && FailureTolerance === 1,
      );
      await probe(own, `after-${agent.name}`, nodes.length);
      for (const { host } of [...servers, ...nodes]) {
        await eventually(async () => {
          const reply = await new ApiClient(`http://${host}:4646`).request('/v1/jobs', { token: READER_TOKEN });
          expect(reply.status).toBe(200);
        });
      }
      expect((await fetchTemplate(own)) === templateFor('own-etcd')).toBe(true);
      expect([agent.name, await fetchTasks(own)]).toEqual([agent.name, tasks]);
    }

    const Version = expect.stringContaining(`+steppe.${version}`);
    expect(await own.json('/v1/nodes')).toMatchObject(nodes.map(() => ({ Version })));
    expect(await own.json('/v1/agent/members')).toMatchObject({
      Members: servers.map(() => ({ Tags: { build: Version } })),
    });
    for (const [id, text] of Object.entries(jobFiles(LAST_RELEASE))) {
      await own.cli(root, ['job', 'run', '-detach', own.cluster.write(`${id}.job.hcl`, text)]);
    }
    await probe(own, 'at-last', nodes.length);
    await own.settle();
    expect(await fetchTasks(own)).toEqual(tasks);
    expect(await own.json('/v1/operator/state/unreadable')).toEqual([]);
  }, 1_800_000);
});
