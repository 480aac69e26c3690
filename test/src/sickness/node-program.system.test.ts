import { afterAll, expect, test } from '@jest/globals';
import { createTempDirectory, eventually } from '@steppe/testing';
import { copyFileSync, mkdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { startSingleNode } from '../kit/single-node.js';

const cluster = new Cluster();
afterAll(() => cluster.stop());

test('a node reports that its Node.js is removed or replaced, until it is back', async () => {
  const prefix = createTempDirectory();
  const node = join(prefix, 'bin/node');
  mkdirSync(join(prefix, 'bin'));
  // Some builds find their libraries by a relative path.
  symlinkSync(join(process.execPath, '../../lib'), join(prefix, 'lib'));
  copyFileSync(process.execPath, node);
  const agent = cluster.add({ runner: [node] });
  await startSingleNode(agent, 'client { options { "driver.allowlist" = "node" } }');
  const driverIs = (expected: object): Promise<void> =>
    eventually(async () => expect(await agent.json('/v1/nodes')).toMatchObject([{ Drivers: { node: expected } }]));
  const health = async (): Promise<string> => (await agent.request('/v1/agent/health')).text;
  const isReported = async (text: string): Promise<void> => {
    await eventually(async () => expect(await health()).toContain(text));
    expect((await agent.command('doctor')).text.replaceAll(/\s+/g, ' ')).toContain(text);
  };
  await driverIs({ Healthy: true });

  renameSync(node, `${node}.old`);
  await isReported('Node.js has been removed');
  await driverIs({ Healthy: false, HealthDescription: expect.stringContaining(node) });

  writeFileSync(node, '#!/bin/sh\necho 99.1.0 999', { mode: 0o755 });
  await isReported('Node.js has been replaced');
  await driverIs({ Healthy: true, Attributes: { 'driver.node.version': '99.1.0', 'driver.node.modules': '999' } });

  renameSync(`${node}.old`, node);
  await eventually(async () => expect(await health()).not.toContain('Node.js'));
});
