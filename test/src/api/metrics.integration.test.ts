import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Metrics } from '@steppe/runtime';
import { eventually } from '@steppe/testing';
import { realTasksModule } from '../kit/real-tasks.js';
import { startDevAgent, startServerAgent, type TestAgent } from '../kit/test-agent.js';
import { startTwoRegions, type TwoRegions } from './forwarding-cluster.js';
import { runJob, shellTask } from './running-job.js';
import { sampleJob } from './scheduling-agent.js';

const HOST = 'host';
const NODE = [HOST, 'datacenter', 'node_class', 'node_id', 'node_pool', 'node_scheduling_eligibility', 'node_status'];
const TASK = [HOST, 'alloc_id', 'job', 'namespace', 'task', 'task_group'];
const GROUP = [HOST, 'job', 'namespace', 'task_group'];
const JOB = [HOST, 'job', 'namespace'];
const FULL_NODES = [HOST, 'datacenter', 'node_class', 'node_pool'];
const EVALUATION = [HOST, 'eval_type', 'job', 'namespace', 'quantile', 'triggered_by'];

/** Names that dashboards for Nomad use, with their type and labels. A name in braces stands for several. */
const EXPECTED: readonly (readonly [names: string, type: string, labels: readonly string[]])[] = [
  ['client_allocated_{cpu,disk,max_memory,memory}', 'gauge', NODE],
  ['client_unallocated_{cpu,disk,memory}', 'gauge', NODE],
  ['client_unallocated_network', 'gauge', [...NODE, 'device']],
  ['client_allocations_{pending,running,terminal}', 'gauge', NODE],
  ['client_tasks_{dead,pending,running}', 'gauge', NODE],
  ['client_uptime', 'gauge', NODE],
  ['client_host_memory_{available,free,total,used}', 'gauge', NODE],
  ['client_host_cpu_{idle,system,total,total_percent,total_ticks,user}', 'gauge', [...NODE, 'cpu']],
  ['client_host_disk_{available,inodes_percent,size,used,used_percent}', 'gauge', [...NODE, 'disk']],
  ['client_allocs_cpu_{allocated,system,total_percent,total_ticks,user}', 'gauge', TASK],
  ['client_allocs_memory_{allocated,rss}', 'gauge', TASK],
  ['nomad_heartbeat_active', 'gauge', [HOST]],
  ['nomad_backup_age_seconds', 'gauge', [HOST]],
  ['uploads_{bytes,missing}', 'gauge', [HOST]],
  ['nomad_autopilot_{failure_tolerance,healthy}', 'gauge', [HOST]],
  ['nomad_job_status_{dead,pending,running}', 'gauge', [HOST]],
  ['nomad_job_health', 'gauge', [...JOB, 'status']],
  ['nomad_job_summary_{complete,failed,lost,queued,running,starting,unknown}', 'gauge', GROUP],
  ['nomad_blocked_evals_{total_blocked,total_escaped,total_quota_limit}', 'gauge', [HOST]],
  ['nomad_blocked_evals_{cpu,memory}', 'gauge', FULL_NODES],
  ['nomad_blocked_evals_job_{cpu,memory}', 'gauge', JOB],
  ['nomad_broker_total_{cancelable,pending,ready,unacked,waiting}', 'gauge', [HOST]],
  ['nomad_broker_service_{ready,unacked}', 'gauge', [HOST]],
  ['nomad_broker_{process_time,response_time,wait_time}', 'summary', EVALUATION],
  ['nomad_eval_{ack,dequeue,update}', 'summary', [HOST, 'quantile']],
  ['nomad_plan_queue_depth', 'gauge', [HOST]],
  ['nomad_plan_{apply,evaluate,submit,wait_for_index}', 'summary', [HOST, 'quantile']],
  ['nomad_worker_{dequeue_eval,invoke_scheduler_service,send_ack}', 'summary', [HOST, 'quantile']],
  ['nomad_worker_{submit_plan,update_eval,wait_for_index}', 'summary', [HOST, 'quantile']],
  ['nomad_rpc_{accept_conn,query,request}', 'counter', [HOST]],
  ['nomad_rpc_{alloc_list,eval_write,job_write,node_list,node_write,plan_write}', 'counter', [HOST]],
  ['nomad_client_{get_client_allocs,register,update_alloc,update_status}', 'summary', [HOST, 'quantile']],
  ['nomad_{job_register,alloc_get_allocs}', 'summary', [HOST, 'quantile']],
  ['nomad_agent_http_connections', 'gauge', [HOST]],
  ['raft_{appliedIndex,lastIndex,peers}', 'gauge', [HOST]],
  ['raft_commitTime', 'summary', [HOST, 'quantile']],
  ['raft_apply', 'counter', [HOST]],
  ['state_snapshotIndex', 'gauge', [HOST]],
  ['runtime_{alloc_bytes,num_goroutines,sys_bytes,total_gc_pause_ns,total_gc_runs}', 'gauge', [HOST]],
];

/** Expands `a_{b,c}` to `a_b` and `a_c`. */
function expand(names: string): readonly string[] {
  const [, before = '', inside, after = ''] = /^(.*)\{(.*)\}(.*)$/.exec(names) ?? [];
  return inside === undefined ? [names] : inside.split(',').map((part) => `${before}${part}${after}`);
}

interface Family {
  readonly type: string;
  readonly labels: readonly string[];
  readonly lines: readonly string[];
}

async function families(agent: TestAgent): Promise<ReadonlyMap<string, Family>> {
  const { text } = await agent.request('/v1/metrics?format=prometheus');
  const parts = text.split('# TYPE ').slice(1);
  return new Map(
    parts.map((part): [string, Family] => {
      const [head = '', ...lines] = part
        .replace(/# HELP .*\n$/, '')
        .trimEnd()
        .split('\n');
      const [name = '', type = ''] = head.split(' ');
      return [name, { type, lines, labels: [...(lines[0] ?? '').matchAll(/[{,](\w+)="/g)].map(([, key = '']) => key) }];
    }),
  );
}

/** The values of a metric, without its labels. */
const valuesOf = (found: ReadonlyMap<string, Family>, name: string): readonly string[] =>
  (found.get(`nomad_${name}`)?.lines ?? []).map((line) => line.slice(line.lastIndexOf(' ') + 1));

describe('metrics for Prometheus', () => {
  let agent: TestAgent;
  beforeAll(async () => {
    const telemetry = { prometheusMetrics: true, publishAllocationMetrics: true, publishNodeMetrics: true };
    agent = await startDevAgent({ settings: { telemetry }, modules: [realTasksModule] });
    // Too large to arrive with the node's poll, so that the node calls `Alloc.GetAllocs`.
    const Templates = [{ EmbeddedTmpl: 'x'.repeat(600_000), DestPath: 'local/large' }];
    await runJob(agent, 'web', [shellTask('main', 'sleep 1000', { Templates })]);
    const Tasks = [shellTask('main', 'true', { Resources: { CPU: 1, MemoryMB: 100_000_000 } })];
    const body = JSON.stringify({ Job: sampleJob('large', { TaskGroups: [{ Name: 'g', Count: 1, Tasks }] }) });
    expect((await agent.request('/v1/jobs', { method: 'PUT', body })).status).toBe(200);
  });
  afterAll(() => agent.stop());

  test('have the names, types and labels of Nomad’s', async () => {
    await eventually(async () => {
      const found = await families(agent);
      const shown = EXPECTED.flatMap(([names]) => expand(names)).map((name) => {
        const { type, labels = [] } = found.get(`nomad_${name}`) ?? {};
        return [name, type, labels];
      });
      const wanted = EXPECTED.flatMap(([names, type, labels]) =>
        expand(names).map((name) => [name, type, labels.toSorted()]),
      );
      expect(shown).toEqual(wanted);
    });
  });

  test('show what runs, what is free, and what blocked jobs wait for', async () => {
    await eventually(async () => {
      const found = await families(agent);
      expect(valuesOf(found, 'client_allocated_memory')).toEqual(['10']);
      expect(valuesOf(found, 'client_tasks_running')).toEqual(['1']);
      expect(valuesOf(found, 'nomad_job_summary_running').toSorted()).toEqual(['0', '1']);
      expect(valuesOf(found, 'nomad_blocked_evals_memory')).toEqual(['100000000']);
      expect(valuesOf(found, 'nomad_blocked_evals_cpu')).toEqual(['0']);
    });
  });

  test('forget a job with it', async () => {
    await agent.request('/v1/job/large?purge=true', { method: 'DELETE' });
    await eventually(async () => expect(valuesOf(await families(agent), 'nomad_job_summary_running')).toEqual(['1']));
  });
});

test('there is no series for each allocation unless that is configured', async () => {
  const agent = await startDevAgent({ modules: [realTasksModule] });
  await runJob(agent, 'web', [shellTask('main', 'sleep 1000')]);
  const text = await eventually(async () => {
    const reply = await agent.request('/v1/metrics?format=prometheus');
    expect(reply.text).toMatch(/^nomad_nomad_job_summary_running\{.* 1$/m);
    return reply.text;
  });
  expect(text).not.toContain('alloc_id=');
  await agent.stop();
});

test('all readers in a collection interval get the same metrics, in every form', async () => {
  const agent = await startServerAgent({ settings: { telemetry: { collectionIntervalMs: 3_600_000 } } });
  const { text, json } = await agent.request('/v1/metrics');
  expect(text).toContain('nomad.runtime.alloc_bytes');
  const compressed = await agent.request('/v1/metrics', { headers: { 'Accept-Encoding': 'gzip' } });
  expect([compressed.headers.get('content-encoding'), compressed.text]).toEqual(['gzip', text]);
  expect((await agent.request('/v1/metrics?pretty')).text).toBe(`${JSON.stringify(json(), undefined, 4)}\n`);
  await agent.stop();
});

test('with ACLs, metrics need agent:read unless require_acl is false', async () => {
  const settings = { telemetry: { prometheusMetrics: true } };
  const tokens = { scraper: 'agent { policy = "read" }', reader: 'namespace "*" { policy = "read" }' };
  const [guarded, open] = await Promise.all([
    startServerAgent({ settings, tokens }),
    startServerAgent({ settings: { telemetry: { requireAcl: false } }, tokens }),
  ]);
  try {
    for (const path of ['/v1/metrics', '/v1/metrics?format=prometheus']) {
      const replies = await Promise.all(['scraper', 'reader', ''].map((token) => guarded.request(path, { token })));
      expect(replies.map(({ status }) => status)).toEqual([200, 403, 403]);
    }
    expect((await open.request('/v1/metrics')).status).toBe(200);
  } finally {
    await Promise.all([guarded.stop(), open.stop()]);
  }
});

describe('the metrics of another agent', () => {
  const tokens = { scraper: 'agent { policy = "read" }', reader: 'namespace "*" { policy = "read" }' };
  let cluster: TwoRegions;
  beforeAll(async () => {
    const settings = { telemetry: { prometheusMetrics: true, requireAcl: false } };
    cluster = await startTwoRegions({ tokens, settings, southSettings: { telemetry: {} } });
    for (const [name, { metrics }] of Object.entries(agents()))
      (metrics as unknown as Metrics).setGauge(`marker.${name}`, 1);
  });
  afterAll(() => cluster.stop());
  const agents = (): Record<'north' | 'south' | 'w1' | 'w2', TestAgent> => {
    const { north, south, workers } = cluster;
    return { north, south, w1: workers[0], w2: workers[1] };
  };

  test.each([
    ['north', 'node_id=w1', 'w1'],
    ['w2', 'node_id=w1', 'w1'],
    ['w2', 'node_id=w2', 'w2'],
    ['w1', 'server_id=leader', 'north'],
    ['south', 'node_id=w2&region=global', 'w2'],
    ['north', 'server_id=birch&region=elsewhere', 'south'],
  ] as const)('%s answers %s with those of %s, with its memory and loop delay', async (asked, target, answering) => {
    await eventually(async () => {
      const { text } = await agents()[asked].request(`/v1/metrics?${target}`, { token: 'root' });
      expect(text.match(/marker\.\w+/g)).toEqual([`marker.${answering}`]);
      for (const name of ['alloc_bytes', 'sys_bytes', 'external_bytes', 'event_loop_delay_p99_seconds'])
        expect(text).toContain(`"nomad.runtime.${name}"`);
    });
  });

  test('the named agent decides whether there is the Prometheus format', async () => {
    const read = (target: string) =>
      cluster.north.request(`/v1/metrics?format=prometheus&${target}`, { token: 'root' });
    await eventually(async () => expect((await read('node_id=w1')).text).toMatch(/^nomad_marker_w1\b/m));
    expect((await read('node_id=w1')).headers.get('content-type')).toMatch(/^text\/plain; version=0\.0\.4/);
    expect(await read('server_id=birch&region=elsewhere')).toMatchObject({ status: 415 });
  });

  test('naming an agent needs agent:read, even if the metrics of the receiving agent are open', async () => {
    for (const asked of [cluster.north, cluster.workers[1]]) {
      const read = (token: string) => asked.request(`/v1/metrics?node_id=${cluster.nodeIds[0]}`, { token });
      const replies = await Promise.all(['scraper', 'reader', ''].map(read));
      expect(replies.map(({ status }) => status)).toEqual([200, 403, 403]);
      expect((await asked.request('/v1/metrics')).status).toBe(200);
    }
  });

  test.each([
    ['node_id=nobody', 404, 'Unknown node'],
    ['server_id=nobody', 500, 'unknown Nomad server'],
    ['node_id=w1&server_id=leader', 400, 'simultaneously'],
    ['node_id=', 400, 'node_id is empty'],
    ['region=elsewhere', 400, 'needs node_id or server_id'],
  ])('%s is refused', async (target, status, text) => {
    const reply = await cluster.north.request(`/v1/metrics?${target}`, { token: 'root' });
    expect(reply).toMatchObject({ status, text: expect.stringContaining(text) });
  });
});
