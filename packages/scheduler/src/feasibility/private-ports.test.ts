import { describe, expect, test } from '@jest/globals';
import type { Node } from '@steppe/domain';
import { groupOf, jobOf } from '../testing/job-of.js';
import { nodeOf } from '../testing/node-of.js';
import { SchedulerHarness } from '../testing/scheduler-harness.js';

const NOT_ROOT = 'its agent does not run as root';
const PORT = { Networks: [{ DynamicPorts: [{ Label: 'http' }] }] };
const PRIVATE = { ...PORT, Meta: { steppe_private_ports: 'http' } };
const WITH_DOMAIN = {
  ...PORT,
  Services: [{ Name: 'web', PortLabel: 'http', Tags: ['traefik.http.routers.steppe_a.rule=a'] }],
};

function nodeWith(ability: string, ip = '192.0.2.1', version = '0.7.0'): Partial<Node> {
  const attributes = { 'nomad.private_ports': ability, 'nomad.version': `2.0.6+steppe.${version}` };
  return { attributes, resources: { ...nodeOf('').resources, networks: [{ device: 'a', ip, cidr: '', mbits: 1 }] } };
}

describe.each(['service', 'system'])('a %s job', (type) => {
  const run = (harness: SchedulerHarness, group: object, task: object = {}) => {
    harness.job(jobOf({ Type: type, TaskGroups: [groupOf({ Count: 1, ...group }, task)] }));
    return harness.process({ type });
  };

  test.each([
    ['the node enforces its port', PRIVATE, nodeWith('true')],
    ['its port is on loopback', PRIVATE, nodeWith(NOT_ROOT, '127.0.0.1')],
    ['the node awaits its upgrade', PRIVATE, nodeWith('nft has failed', '192.0.2.1', '0.6.0')],
    ['it has opened its port', { ...WITH_DOMAIN, Meta: { steppe_private_ports: '' } }, nodeWith(NOT_ROOT)],
  ])('is placed if %s', async (_, group, node) => {
    const harness = new SchedulerHarness();
    harness.node('n1', node);
    await run(harness, group);
    expect(harness.live()).toHaveLength(1);
  });

  test.each([PRIVATE, WITH_DOMAIN])('is not placed where its private port would be open (%#)', async (group) => {
    const harness = new SchedulerHarness();
    harness.node('n1', nodeWith(NOT_ROOT));
    expect(JSON.stringify(await run(harness, group))).toMatch(/steppe_private_ports = .*does not run as root/);
    expect(harness.live()).toEqual([]);
  });

  test('keeps its allocation on a node that no longer enforces its port', async () => {
    const harness = new SchedulerHarness();
    harness.node('n1', nodeWith('true'));
    await run(harness, PRIVATE);
    harness.judge(harness.allocations());
    const ids = harness.live().map(({ id }) => id);
    harness.node('n1', nodeWith(NOT_ROOT));
    await harness.process({ type });
    await run(harness, { ...PRIVATE, ShutdownDelay: 1e9 });
    await run(harness, PRIVATE, { Env: { VERSION: '2' } });
    expect(harness.live().map(({ id }) => id)).toEqual(ids);
  });
});
