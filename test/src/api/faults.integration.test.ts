import { afterEach, expect, test } from '@jest/globals';
import { eventually, ownLoopbackHost, skipUnless } from '@steppe/testing';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:net';
import { Cluster } from '../kit/cluster.js';
import { embedServer, embedSingleNode, type ConfiguredAgent } from '../kit/configured-agent.js';

const cluster = new Cluster();
afterEach(() => cluster.stop());

const expectHealth = (agent: ConfiguredAgent, message: unknown): Promise<void> =>
  eventually(async () => expect(await agent.json('/v1/agent/health')).toEqual({ server: { ok: true, message } }));

test('a part that cannot work is a warning without details, until it recovers', async () => {
  const host = ownLoopbackHost();
  const telemetry = `telemetry { statsite_address = "${host}:8125" collection_interval = "100ms" }`;
  const server = await embedServer(cluster, `insecure = true ${telemetry}`);
  const Message = 'metrics cannot be pushed to the sink telemetry.statsite_address';
  await expectHealth(server, Message);
  expect(await server.json('/v1/agent/diagnostics')).toMatchObject({
    Checks: expect.arrayContaining([{ Name: 'server-faults', Role: 'server', OK: true, Message }]),
  });
  const sink = createServer((socket) => void socket.on('error', () => undefined).resume());
  try {
    await once(sink.listen(8_125, host), 'listening');
    await expectHealth(server, 'ok');
  } finally {
    sink.close();
  }
});

test('a node without Consul and Vault has no warning once its DNS port is free', async () => {
  const host = ownLoopbackHost();
  const other = createServer();
  await once(other.listen(8_600, host), 'listening');
  const dns = `dns { enabled = true address = "${host}" serve_tasks = false }`;
  const agent = await embedSingleNode(cluster, `insecure = true ${dns}`).finally(() => other.close());
  expect(agent.log.join()).toContain('DNS cannot open the port');
  const healthy = { ok: true, message: 'ok' };
  await eventually(async () =>
    expect(await agent.json('/v1/agent/health')).toEqual({ client: healthy, server: healthy }),
  );
});

skipUnless(
  test,
  existsSync('/dev/full'),
  'needs /dev/full',
)('logs on a full disk are a warning', async () => {
  const logs = 'log_file = "/dev/full" audit_log { enabled = true path = "/dev/full" }';
  const server = await embedServer(cluster, `insecure = true ${logs}`);
  await server.json('/v1/namespace/team', { Name: 'team' });
  await expectHealth(
    server,
    'the log cannot be written to log_file; the audit log cannot be written to audit_log.path',
  );
});
