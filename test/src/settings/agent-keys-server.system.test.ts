import { afterEach, expect, jest, test } from '@jest/globals';
import { DEPLOYMENT_WIRE, EVALUATION_WIRE } from '@steppe/domain/internal';
import { EVALUATIONS } from '@steppe/state';
import { DEPLOYMENTS, NODES } from '@steppe/state/internal';
import { eventually } from '@steppe/testing';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeOf, SAMPLE_GROUP, sampleJob, uuidOf } from '../api/scheduling-agent.js';
import { Cluster } from '../kit/cluster.js';
import {
  embedAgent,
  embedServer,
  embedSingleNode,
  embedWorker,
  SERVER_ROLE,
  type ConfiguredAgent,
} from '../kit/configured-agent.js';
import { ObservedClock } from '../kit/observed-clock.js';

const cluster = new Cluster();
afterEach(() => cluster.stop());

const COLLECTION_MS = 5 * 60_000;
const LMDB = 'state { engine = "lmdb" }';

const evaluation =
  (type: string) =>
  async ({ stateStore, clock }: ConfiguredAgent) => {
    const row = {
      ...EVALUATION_WIRE.empty,
      id: uuidOf(1),
      namespace: 'default',
      jobId: 'gone',
      type,
      status: 'complete',
      priority: 50,
      triggeredBy: 'job-register',
    };
    await stateStore().transact((tx) => tx.put(EVALUATIONS, { ...row, modifyTimeMs: Math.floor(clock.now()) }));
    return `/v1/evaluation/${row.id}`;
  };

const deploymentOf = (n: number, status: string, modifyTimeMs: number) => ({
  ...DEPLOYMENT_WIRE.empty,
  id: uuidOf(n),
  namespace: 'default',
  jobId: `gone-${n}`,
  status,
  modifyTimeMs: Math.floor(modifyTimeMs),
});

/** Each creates something that has just ended, and returns its path. */
const GARBAGE: Readonly<Record<string, (server: ConfiguredAgent) => Promise<string>>> = {
  eval_gc_threshold: evaluation('service'),
  batch_eval_gc_threshold: evaluation('batch'),
  job_gc_threshold: async ({ json }) => {
    await json('/v1/jobs', { Job: sampleJob('stopped', { Stop: true }) });
    return '/v1/job/stopped';
  },
  node_gc_threshold: async ({ stateStore, clock }) => {
    const statusUpdatedAt = Math.floor(clock.now() / 1_000);
    await stateStore().transact((tx) => tx.put(NODES, nodeOf(uuidOf(1), { status: 'down', statusUpdatedAt })));
    return `/v1/node/${uuidOf(1)}`;
  },
  deployment_gc_threshold: async ({ stateStore, clock }) => {
    await stateStore().transact((tx) => tx.put(DEPLOYMENTS, deploymentOf(1, 'successful', clock.now())));
    return `/v1/deployment/${uuidOf(1)}`;
  },
};

test.each(Object.entries(GARBAGE))(
  'a short %s collects what the default would keep for an hour or more',
  async (key, create) => {
    const server = await embedServer(cluster, `server { ${key} = "1ms" }`);
    const path = await create(server);
    expect((await server.ask(path)).status).toBe(200);
    await eventually(async () => {
      await server.clock.fire(COLLECTION_MS);
      expect((await server.ask(path)).status).toBe(404);
    });
  },
);

test('dead jobs are collected every job_gc_interval', async () => {
  const { ask, clock, json } = await embedServer(cluster, 'server { job_gc_interval = "7h" job_gc_threshold = "1ms" }');
  await json('/v1/jobs', { Job: sampleJob('stopped', { Stop: true }) });
  await eventually(async () => {
    await clock.fireHours(7);
    expect((await ask('/v1/job/stopped')).status).toBe(404);
  });
});

test.each([
  [100, false],
  [3_000, true],
])('with event_buffer_size = %i, the event before 2100 writes is replayed: %s', async (size, isKept) => {
  const { host, json, stateStore } = await embedServer(cluster, `server { event_buffer_size = ${size} }`);
  await json('/v1/jobs', { Job: sampleJob('early', { Stop: true }) });
  for (let i = 0; i < 2_100; i += 1)
    await stateStore().transact((tx) => tx.put(DEPLOYMENTS, deploymentOf(1, 'failed', i)));
  await json('/v1/jobs', { Job: sampleJob('late', { Stop: true }) });
  const { body } = await fetch(`http://${host}:4646/v1/event/stream?topic=Job&index=1`);
  let text = '';
  for await (const chunk of body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += chunk;
    if (text.includes('"late"')) break;
  }
  expect([text.includes('"early"'), text.includes('"late"')]).toEqual([isKept, true]);
});

test('tokens expire within the configured limits, and are collected after acl_token_gc_threshold', async () => {
  const { ask, clock, json } = await embedServer(
    cluster,
    `server { acl_token_gc_threshold = "1ms" }
    acl { enabled = true token_min_expiration_ttl = "2ms" token_max_expiration_ttl = "1h" }`,
  );
  const { SecretID: root } = await json<{ SecretID: string }>('/v1/acl/bootstrap', {});
  const create = (ExpirationTTL: string) =>
    ask('/v1/acl/token', { Name: 'brief', Type: 'management', ExpirationTTL }, root);
  expect([(await create('1ms')).status, (await create('2h')).status, (await create('1m')).status]).toEqual([
    400, 400, 200,
  ]);
  expect((await create('30s')).status).toBe(200);
  clock.shift(2 * 60_000);
  await eventually(async () => {
    await clock.fire(COLLECTION_MS);
    expect(await json('/v1/acl/tokens', undefined, root)).toHaveLength(1);
  });
});

test('root keys are rotated and deleted at their thresholds, every root_key_gc_interval', async () => {
  const { clock, json } = await embedServer(
    cluster,
    'server { root_key_gc_interval = "7h" root_key_rotation_threshold = "1ms" root_key_gc_threshold = "1ms" }',
  );
  const ids = async () => (await json<{ KeyID: string }[]>('/v1/operator/keyring/keys')).map(({ KeyID }) => KeyID);
  const [first] = await eventually(async () => {
    const found = await ids();
    expect(found).not.toEqual([]);
    return found;
  });
  await eventually(async () => {
    await clock.fireHours(7);
    expect(await ids()).not.toContain(first);
  });
});

test('jobs get and obey the configured priorities, count, size of the source and number of versions', async () => {
  const { ask, json } = await embedServer(
    cluster,
    `server {
    job_default_priority = 7
    job_max_priority = 200
    job_max_count = 3
    job_max_source_size = "10B"
    job_tracked_versions = 2
  }`,
  );
  const Submission = { Source: 'more than ten bytes', Format: 'hcl2' };
  expect(await json('/v1/jobs', { Job: sampleJob('web', { Priority: 0 }), Submission })).toMatchObject({
    Warnings: expect.stringMatching(/exceeds/),
  });
  expect(await json('/v1/job/web')).toMatchObject({ Priority: 7 });
  await json('/v1/jobs', { Job: sampleJob('unset', { Priority: undefined }) });
  expect(await json('/v1/job/unset')).toMatchObject({ Priority: 50 });
  for (const Priority of [199, 200]) await json('/v1/jobs', { Job: sampleJob('web', { Priority }) });
  expect(await json('/v1/job/web/versions')).toMatchObject({ Versions: [{ Priority: 200 }, { Priority: 199 }] });
  const TaskGroups = [{ ...SAMPLE_GROUP, Count: 4 }];
  expect((await ask('/v1/jobs', { Job: sampleJob('web', { TaskGroups }) })).text).toContain('job_max_count: 4 > 3');
});

const LATE_GROUP = {
  autoRevert: false,
  autoPromote: false,
  promoted: false,
  placedCanaries: [],
  desiredCanaries: 0,
  desiredTotal: 2,
  placedAllocs: 0,
  healthyAllocs: 0,
  unhealthyAllocs: 0,
  progressDeadlineMs: 1,
  requireProgressByMs: 1,
};

test('deploy_query_rate_limit spaces the looks at deployments', async () => {
  const gapMs = 800;
  const { clock, json, stateStore } = await embedServer(
    cluster,
    `server { deploy_query_rate_limit = ${1_000 / gapMs} enabled_schedulers = ["batch"] }`,
    {
      clock: new ObservedClock([gapMs]),
    },
  );
  const statuses = async () =>
    (await json<{ Status: string }[]>('/v1/deployments')).map(({ Status }) => Status).toSorted();
  const overdue = await Promise.all(
    [1, 2].map(async (n) => {
      const deployment = deploymentOf(n, 'running', clock.now());
      await json('/v1/jobs', { Job: sampleJob(deployment.jobId) });
      const job = await json<{ CreateIndex: number; JobModifyIndex: number }>(`/v1/job/${deployment.jobId}`);
      return {
        ...deployment,
        jobCreateIndex: job.CreateIndex,
        jobModifyIndex: job.JobModifyIndex,
        taskGroups: { front: LATE_GROUP },
      };
    }),
  );
  await stateStore().transact((tx) => overdue.map((deployment) => tx.put(DEPLOYMENTS, deployment)));
  await eventually(async () => expect(await statuses()).toEqual(['failed', 'running']));
  await clock.fire(gapMs);
  await eventually(async () => expect(await statuses()).toEqual(['failed', 'failed']));
});

test('a new region starts with default_scheduler_config and autopilot', async () => {
  const { json } = await embedServer(
    cluster,
    `
    server {
      default_scheduler_config {
        scheduler_algorithm = "spread"
        memory_oversubscription_enabled = true
        reject_job_registration = true
        pause_eval_broker = true
        node_limit_for_feasibility_checks = 7
        preemption_config {
          system_scheduler_enabled = false
          sysbatch_scheduler_enabled = true
          batch_scheduler_enabled = true
          service_scheduler_enabled = true
        }
      }
    }
    autopilot {
      cleanup_dead_servers = false
      server_stabilization_time = "7s"
      last_contact_threshold = "8s"
      max_trailing_logs = 9
      min_quorum = 5
    }`,
  );
  expect(await json('/v1/operator/scheduler/configuration')).toMatchObject({
    SchedulerConfig: {
      SchedulerAlgorithm: 'spread',
      MemoryOversubscriptionEnabled: true,
      RejectJobRegistration: true,
      PauseEvalBroker: true,
      NodeLimitForFeasibilityChecks: 7,
      PreemptionConfig: {
        SystemSchedulerEnabled: false,
        SysBatchSchedulerEnabled: true,
        BatchSchedulerEnabled: true,
        ServiceSchedulerEnabled: true,
      },
    },
  });
  await eventually(async () => {
    expect(await json('/v1/operator/autopilot/configuration')).toMatchObject({
      CleanupDeadServers: false,
      ServerStabilizationTime: '7s',
      LastContactThreshold: '8s',
      MaxTrailingLogs: 9,
      MinQuorum: 5,
    });
  });
});

test.each([true, false])('scheduler_threads = %s decides whether evaluations ask for a thread', async (isOn) => {
  const spawnSchedulerThread = jest.fn((): never => {
    throw new Error('no threads here');
  });
  const { json } = await embedServer(cluster, `server { scheduler_threads = ${isOn} }`, {
    machine: { spawnSchedulerThread },
  });
  // A simpler job would be decided on the main thread anyway.
  const Constraints = [{ LTarget: '${node.class}', Operand: 'regexp', RTarget: '.*' }];
  const { EvalID } = await json<{ EvalID: string }>('/v1/jobs', { Job: sampleJob('web', { Constraints }) });
  await eventually(async () => {
    const { Status } = await json<{ Status: string }>(`/v1/evaluation/${EvalID}`);
    expect(Status === 'complete' || spawnSchedulerThread.mock.calls.length > 0).toBe(true);
  });
  expect(spawnSchedulerThread.mock.calls.length > 0).toBe(isOn);
});

test('only the enabled_schedulers work', async () => {
  const { json } = await embedServer(cluster, 'server { enabled_schedulers = ["batch"] }');
  for (const Type of ['service', 'batch']) await json('/v1/jobs', { Job: sampleJob(Type, { Type }) });
  await eventually(async () =>
    expect(await json('/v1/job/batch/evaluations')).toContainEqual(expect.objectContaining({ Status: 'complete' })),
  );
  expect(await json('/v1/job/service/evaluations')).toMatchObject([{ Status: 'pending' }]);
});

const statusOfNode = async ({ json }: ConfiguredAgent) => (await json<{ Status: string }[]>('/v1/nodes'))[0]?.Status;

async function fetchHeartbeatTtl({ json }: ConfiguredAgent): Promise<string> {
  return (await json<{ stats: { client: { heartbeat_ttl: string } } }>('/v1/agent/self')).stats.client.heartbeat_ttl;
}

test('a node is down after min_heartbeat_ttl and heartbeat_grace', async () => {
  const server = await embedServer(cluster, 'server { min_heartbeat_ttl = "1h" heartbeat_grace = "100h" }');
  const worker = await embedWorker(cluster, `client { servers = ["${server.host}"] }`);
  await eventually(async () => expect(await fetchHeartbeatTtl(worker)).toMatch(/^1h/));
  await worker.agent.stop();
  await server.clock.fireHours(101);
  await eventually(async () => expect(await statusOfNode(server)).toBe('down'));
});

test('max_heartbeats_per_second lengthens the time between heartbeats', async () => {
  const server = await embedSingleNode(cluster, 'server { min_heartbeat_ttl = "10ms" max_heartbeats_per_second = 1 }');
  await eventually(async () => expect(await fetchHeartbeatTtl(server)).toMatch(/^[12](\.\d+)?s$/));
});

test('a new leader gives nodes failover_heartbeat_ttl, and finds its state in server.data_dir', async () => {
  const directory = join(cluster.directory, 'own');
  const text = `server { failover_heartbeat_ttl = "7h" data_dir = "${directory}" ${LMDB} }`;
  const first = await embedServer(cluster, text);
  await first.stateStore().transact((tx) => tx.put(NODES, nodeOf(uuidOf(1))));
  await first.agent.stop();
  const second = await embedServer(cluster, text);
  expect([await statusOfNode(second), existsSync(join(second.dataDir, 'server'))]).toEqual(['ready', false]);
  await second.clock.fireHours(7);
  await eventually(async () => expect(await statusOfNode(second)).toBe('down'));
});

test('variables can only be read with the secret_file that they were written with', async () => {
  const secret = join(cluster.directory, 'secret');
  const text = `server { ${LMDB} state { secret_file = "${secret}" } }`;
  writeFileSync(secret, 'a'.repeat(32));
  const first = await embedServer(cluster, text);
  await eventually(() => first.json('/v1/var/a', { Items: { k: 'v' } }));
  await first.agent.stop();
  writeFileSync(secret, 'b'.repeat(32));
  const read = embedAgent(cluster, [SERVER_ROLE, text], { host: first.host }).then(({ json }) => json('/v1/var/a'));
  await expect(read).rejects.toThrow(/secret/);
});

test('backups are saved at their interval, and only so many are kept', async () => {
  const { agent, clock, dataDir, json } = await embedServer(
    cluster,
    `server { ${LMDB} state { backups { interval = "7h" keep = 1 } } }`,
  );
  const saved = () => readdirSync(join(dataDir, 'server', 'backups')).filter((name) => name.endsWith('.snap'));
  // The first is saved after a minute.
  await clock.fire(60_000);
  await eventually(() => expect(saved()).toHaveLength(1));
  const [first] = saved();
  await json('/v1/jobs', { Job: sampleJob('web') });
  await clock.fireHours(7);
  await eventually(() => expect(saved()).not.toContain(first));
  await agent.stop();
  expect(saved()).toHaveLength(1);
});
