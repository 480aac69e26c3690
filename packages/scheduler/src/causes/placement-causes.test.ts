import { describe, expect, test } from '@jest/globals';
import type { Evaluation, Node } from '@steppe/domain';
import { causeMessage, HELD_VOLUMES_NOTICE, MISSING_VOLUMES_NOTICE, type CauseReader } from '@steppe/domain/internal';
import { groupOf, jobOf } from '../testing/job-of.js';
import { nodeOf } from '../testing/node-of.js';
import { SchedulerHarness } from '../testing/scheduler-harness.js';

const OPERATOR: CauseReader = { mayReadNodes: true, mayReadJobs: () => true };
const AUTHOR: CauseReader = { mayReadNodes: false, mayReadJobs: (namespace) => namespace === 'default' };

const messages = ({ failedTgAllocs }: Evaluation, reader = OPERATOR): readonly string[] =>
  (failedTgAllocs['front']?.causes ?? []).map((cause) => causeMessage(cause, reader));

interface Case {
  readonly job?: object;
  readonly group?: object;
  readonly task?: object;
  readonly node?: Partial<Node>;
}

function failure(type: string, { job = {}, group = {}, task = {}, node = {} }: Case): Promise<Evaluation> {
  const harness = new SchedulerHarness();
  for (const id of ['a', 'b']) harness.node(id, node);
  harness.job(jobOf({ Type: type, TaskGroups: [groupOf(group, task)], ...job }));
  return harness.process({ type });
}

const { drivers, reserved, resources } = nodeOf('');
const SICK = { attributes: {}, detected: true, healthy: false, healthDescription: 'no\nsocket', updateTimeMs: 0 };
const PORT = { Networks: [{ ReservedPorts: [{ Label: 'db', Value: 5432 }] }] };
const volume = (Source: string) => ({ Volumes: { v: { Name: 'v', Type: 'host', Source } } });
const VOLUMES = { hostVolumes: { data: { path: '/data', readOnly: true } } };

describe.each(['service', 'system'])('a %s job', (type) => {
  test.each<[Case, string | RegExp]>([
    [
      { task: { Driver: 'dokcer' } },
      'Driver "dokcer" is not available on 2 nodes; available there: "raw_exec". Did you mean "docker"?',
    ],
    [
      { task: { Driver: 'docker' }, node: { drivers: { ...drivers, docker: SICK } } },
      /unhealthy on "[ab]" \("no\\nsocket"\)/,
    ],
    [
      { job: { Constraints: [{ LTarget: '${attr.kernel.name}', Operand: '=', RTarget: 'linus' }] } },
      'Constraint "${attr.kernel.name} = linus" excludes 2 nodes; the value is "linux". Did you mean "linux"?',
    ],
    [
      { group: volume('date'), node: VOLUMES },
      'Host volume "date" is not available on 2 nodes; available there: "data". Did you mean "data"?',
    ],
    [
      { group: volume('data'), node: { statusDescription: `${HELD_VOLUMES_NOTICE}: data` } },
      /^Host volume "data" is not available on 2 nodes; "[ab]" reports: ".*restore or move is unfinished: data"$/,
    ],
    [
      { group: volume('data'), node: { statusDescription: `${MISSING_VOLUMES_NOTICE}: data` } },
      'lacks the directories of host volumes: data',
    ],
    [{ group: volume('data'), node: VOLUMES }, 'Host volume "data" is read-only'],
    [
      { group: { Networks: [{ DynamicPorts: [{ Label: 'p', HostNetwork: 'wan' }] }] } },
      'Host network "wan" of port "p" does not exist',
    ],
    [{ group: { Networks: [{ Mode: 'bridge' }] } }, /"bridge" is not available|bridge.*excludes/],
    [{ task: { Resources: { Devices: [{ Name: 'gpu' }] } } }, 'No node has device "gpu"'],
    [
      { task: { Resources: { MemoryMB: 9_000 } } },
      'Not enough memory on 2 feasible nodes: 9000 MB asked, at most 8192 MB free',
    ],
    [
      { task: { Resources: { CPU: 5_000, MemoryMB: 9_000 } } },
      /5000 MHz asked, at most 4000 MHz free.*\n.*9000 MB asked/,
    ],
    [
      { task: { Resources: { Cores: 3 } }, node: { resources: { ...resources, reservableCores: [0, 1] } } },
      '3 cores asked, at most 2 cores free',
    ],
    [{ group: { EphemeralDisk: { SizeMB: 200_000 } } }, '200000 MB asked, at most 100000 MB free'],
    [
      { group: PORT, node: { reserved: { ...reserved, ports: '5000-6000' } } },
      /Port 5432 \("db"\) .* node "[ab]" reserves it/,
    ],
    [
      { group: { Constraints: [{ LTarget: '${meta.rack}', Operand: 'distinct_property' }] } },
      '"${meta.rack}", which is not set on 2 nodes',
    ],
  ])('learns what is missing: %j', async (given, expected) => {
    expect(messages(await failure(type, given)).join('\n')).toMatch(expected);
  });

  test('shows no values of nodes to those who may not read nodes', async () => {
    const job = { Constraints: [{ LTarget: '${meta.secret}', Operand: '=', RTarget: 'hidder' }] };
    const failed = await failure(type, { job, node: { meta: { secret: 'hidden' } } });
    expect(messages(failed, AUTHOR)).toEqual(['Constraint "${meta.secret} = hidder" excludes 2 nodes']);
  });

  test('shows the volumes that a node withholds only to those who may read nodes', async () => {
    const node = { statusDescription: `${HELD_VOLUMES_NOTICE}: data, of-another-team` };
    const failed = await failure(type, { group: volume('data'), node });
    expect(messages(failed, AUTHOR)).toEqual(['Host volume "data" is not available on 2 nodes']);
  });

  test.each([
    ['default', /job "first" holds it with allocation \w{8} on node "a"$/],
    ['other', /: a job of another namespace holds it$/],
  ])('learns who holds a port in namespace %s, as far as it may', async (namespace, expected) => {
    const harness = new SchedulerHarness();
    harness.node('a');
    harness.job(jobOf({ ID: 'first', Namespace: namespace, TaskGroups: [groupOf(PORT)] }));
    await harness.process({ jobId: 'first', namespace });
    harness.job(jobOf({ Type: type, TaskGroups: [groupOf(PORT)] }));
    const failed = await harness.process({ type });
    expect(messages(failed, AUTHOR)).toEqual([expect.stringMatching(expected)]);
    expect(messages(failed)).toEqual([expect.stringContaining('job "first"')]);
  });
});

test.each<[Case, string]>([
  [
    { job: { Datacenters: ['dc2'] } },
    'No node of pool "default" is in datacenter "dc2"; its nodes are in "dc1". Did you mean "dc1"?',
  ],
  [{ job: { NodePool: 'gpu' } }, 'Node pool "gpu" has no nodes; pools with nodes: "default"'],
  [{ node: { status: 'down' } }, 'No node is available: 2 nodes are down'],
  [{ node: { schedulingEligibility: 'ineligible' } }, 'No node is available: 2 nodes are ineligible'],
  [
    { group: { Count: 3, Constraints: [{ Operand: 'distinct_hosts' }] } },
    'distinct_hosts allows one allocation per node, which excludes 2 nodes with one',
  ],
])('explains why no node is left: %j', async (given, expected) => {
  expect(messages(await failure('service', given))).toEqual([expected]);
});

test('the shortage that rules out the most nodes comes first', async () => {
  const harness = new SchedulerHarness();
  harness.node('a');
  harness.node('b', { reserved: { ...reserved, cpuShares: 3_000 } });
  harness.job(jobOf({ TaskGroups: [groupOf({}, { Resources: { CPU: 2_000, MemoryMB: 9_000 } })] }));
  expect(messages(await harness.process())).toEqual([
    expect.stringMatching(/^Not enough memory on 2 feasible nodes/),
    expect.stringMatching(/^Not enough CPU on 1 of 2 feasible nodes/),
  ]);
});

test('causes stay small with many groups and long values', async () => {
  const harness = new SchedulerHarness();
  for (let i = 0; i < 50; i += 1) harness.node(`n${i}`, { meta: { v: `${i}`.padEnd(5_000, 'x') } });
  const TaskGroups = Array.from({ length: 40 }, (_, at) => groupOf({ Name: `g${at}` }));
  harness.job(jobOf({ TaskGroups, Constraints: [{ LTarget: '${meta.v}', Operand: '=', RTarget: 'y' }] }));
  const { failedTgAllocs } = await harness.process();
  expect(JSON.stringify(Object.values(failedTgAllocs).map(({ causes }) => causes)).length).toBeLessThan(16_000);
});
