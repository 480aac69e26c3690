import { afterEach, expect, test } from '@jest/globals';
import { eventually, jobSpec, listProcesses, skipUnless } from '@steppe/testing';
import { Cluster } from './cluster.js';
import { shell, startSingleNode } from './single-node.js';

const cluster = new Cluster();
afterEach(() => cluster.stop());

const testOnLinux = skipUnless(test, process.platform === 'linux', 'needs /proc');

testOnLinux('stopping a cluster ends the tasks of a killed agent, and what they have detached', async () => {
  const agent = cluster.add();
  await startSingleNode(agent, 'client { options { "driver.allowlist" = "raw_exec" "driver.raw_exec.enable" = "1" } }');
  // The host makes the duration unique on this machine.
  const seconds = `600.${agent.host.replaceAll('.', '')}`;
  const sleepers = () => listProcesses().filter(({ args }) => args.join(' ') === `sleep ${seconds}`);
  // One is an orphan, and nothing in the other refers to the cluster's directory.
  const script = `cd /; (setsid sleep ${seconds} &); env -i sleep ${seconds}`;
  await agent.put('/v1/jobs', { Job: jobSpec('detached', { task: { Config: shell(script) } }) });
  await eventually(() => expect(sleepers()).toHaveLength(2));
  await agent.stop('SIGKILL');
  expect(sleepers()).toHaveLength(2);

  await cluster.stop();
  expect(sleepers()).toEqual([]);
});
