// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, skipUnless, writeFiles } from '@steppe/testing';
import { ACME_FLAGS, IngressCluster, whyNoIngress } from './ingress-cluster.js';

const cluster = new IngressCluster();
const { reader } = cluster;
const reason = whyNoIngress();
const SHOP = { domain: 'shop.example.com' };

/** The ingress does not route this job, and its shutdown delay is longer than that of an app. */
const WITNESS = `job "witness" {
  group "main" {
    shutdown_delay = "7s"
    task "main" {
      driver = "exec"
      config {
        command = "sleep"
        args    = ["1h"]
      }
    }
  }
}`;

/** @param statuses - the desired status and the client status of one of the job's allocations */
const untilAllocation = (job: string, statuses: RegExp): Promise<void> =>
  eventually(async () => expect(await cluster.steppe(`job allocs ${job}`)).toMatch(statuses));

async function signalController(signal: string): Promise<void> {
  const sockets = await reader.on('client-1', `ss -xlnp | grep catalog.sock`);
  await reader.on('client-1', `kill -${signal} ${/pid=(\d+)/.exec(sockets)?.[1]}`);
}

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('an ingress that lags behind', () => {
  beforeAll(async () => {
    await cluster.start();
    await Promise.all([cluster.joinClient('client-1'), cluster.startPebble()]);
    await cluster.point('10.0.0.21', 'shop');
    await Promise.all([
      cluster.steppe(`ingress enable -node=client-1 ${ACME_FLAGS}`),
      cluster.deploy('shop', 'one', SHOP),
      cluster.steppe(`job run ${writeFiles(createTempDirectory(), { 'job.hcl': WITNESS })}/job.hcl`),
    ]);
    await cluster.untilVisit('shop', 'one');
  });
  afterAll(() => cluster.hosts.remove());

  test('fails no request of a deployment, although the agents restart while the old instance waits', async () => {
    const answers = await cluster.during('shop', async () => {
      await signalController('STOP');
      await cluster.deploy('shop', 'two', SHOP, 'steppe deploy -detach');
      await untilAllocation('shop', / stop +running /);
      for (const [machine, program] of Object.entries({ 'client-1': 'steppe-worker', 'server-1': 'steppe' })) {
        await cluster.stopAgent(machine, program);
        await reader.on(machine, 'steppe start');
      }
      await cluster.steppe('job stop -detach witness');
      await untilAllocation('witness', / stop +complete /);
      await signalController('CONT');
      await untilAllocation('shop', / stop +complete /);
    });
    expect(answers).toEqual(['one', 'two']);
    const log = await reader.on('client-1', 'cat /var/lib/steppe-worker/agent.log');
    expect(log).toContain('Task event');
    expect(log).not.toContain('the ingress may still route');
  });
});
