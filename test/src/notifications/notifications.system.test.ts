// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, programOnPath, skipUnless, writeFiles } from '@steppe/testing';
import { InitCluster } from '../deploy/init-cluster.js';
import { whyNoHosts } from '../docs/test-hosts.js';
import { hastenWatcher } from './hasten-watcher.js';

const cluster = new InitCluster();
const { reader } = cluster;
const NTFY = programOnPath('ntfy');
const reason = whyNoHosts() ?? (NTFY === undefined ? 'ntfy is not installed' : undefined);

/** Each machine has its own loopback, so only the one that runs ntfy reaches it. */
const HOST = '127.0.0.1:2586';
const ENABLE = `notifications enable -format=ntfy -webhook=http://${HOST}/sesame -ping=http://${HOST}/pings/trigger`;
const OWN = '-namespace=steppe-notifications';
/** It crashes once the topic `crash` has a message. */
const SERVER = `
  const crash = () => { console.error('output of the task'); process.exit(1); };
  const ask = () => fetch('http://${HOST}/crash/json?poll=1').then((reply) => reply.text(), () => '');
  require('http').createServer((_, response) => response.end()).listen(process.env.PORT);
  setInterval(async () => (await ask()) && crash(), 1000);`;

async function startNtfy(machine: string): Promise<void> {
  const serve = `${NTFY} serve --listen-http=${HOST} --cache-file=/run/ntfy.db`;
  await reader.on(machine, `(setsid ${serve} > /run/ntfy.log 2>&1 & echo $! > /run/ntfy.id)`);
  await reader.on(machine, `curl -sSf http://${HOST}/v1/health`);
}

async function messagesOf(topic: string): Promise<readonly string[]> {
  const lines = await reader.on('client-1', `curl -sSf 'http://${HOST}/${topic}/json?poll=1'`);
  return lines
    .split('\n')
    .filter(Boolean)
    .map((line) => (JSON.parse(line) as { message: string }).message);
}

/** The first lines of all findings so far. */
const told = async (): Promise<readonly string[]> => (await messagesOf('sesame')).join('\n').match(/^\[.*/gm) ?? [];
const status = async (): Promise<unknown> => JSON.parse(await cluster.steppe('notifications status -json'));
const untilStatus = (expected: Record<string, unknown>): Promise<void> =>
  eventually(async () => expect(await status()).toMatchObject(expected));

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('the notifications of a cluster with ACLs and TLS', () => {
  beforeAll(async () => {
    await cluster.start();
    hastenWatcher(cluster.hosts);
    await Promise.all([cluster.joinClient('client-1'), startNtfy('workstation')]);
    const project = writeFiles(createTempDirectory(), {
      'package.json': JSON.stringify({ name: 'shop', steppe: { cron: { sums: { at: '@yearly', run: 'false' } } } }),
      'server.js': SERVER,
    });
    await cluster.steppe(`deploy -detach ${project}`);
  });
  afterAll(() => cluster.hosts.remove());

  test('are refused if only the workstation reaches the receiver', async () => {
    const output = await reader.refused('workstation', `steppe ${ENABLE}`);
    expect(output).toContain(`failed on the node client-1: cannot ping ${HOST}: connect ECONNREFUSED`);
    expect(await status()).toEqual({ Enabled: false });
    expect(await cluster.steppe('namespace list')).not.toContain('notifications');
  });

  test('are turned on if only the node does, and show no secret', async () => {
    await Promise.all([reader.on('workstation', 'kill $(cat /run/ntfy.id)'), startNtfy('client-1')]);
    const outputs = [
      await cluster.steppe(`${ENABLE} -skip=servers`),
      await cluster.steppe('notifications test'),
      await cluster.steppe('notifications status'),
      await cluster.steppe(`job inspect ${OWN} steppe-notifications`),
      await reader.on('client-1', 'ps -eo args'),
    ];
    expect(outputs.join('\n')).not.toContain('sesame');
    expect(await messagesOf('sesame')).toEqual(Array(2).fill(expect.stringContaining('client-1 can deliver')));
    await eventually(async () => expect((await messagesOf('pings')).length).toBeGreaterThan(2));
  });

  test('tell of a crashing app, but not of its output', async () => {
    await eventually(async () => expect(await cluster.steppe('app status -name=shop')).toMatch(/= healthy/));
    await reader.on('client-1', `curl -sSf -d now http://${HOST}/crash`);
    await untilStatus({ Findings: [{ Subject: expect.stringContaining('shop') }] });
    expect(await told()).toEqual([expect.stringContaining('shop')]);
    expect((await messagesOf('sesame')).at(-1)).toMatch(/^Cause: .*\nRemedy: /m);
    expect((await messagesOf('sesame')).join()).not.toContain('output of the task');
  });

  test('repeat nothing after restarts, and give a receiver that was down what holds', async () => {
    // A unit takes over from the agent in the background.
    await cluster.steppe('start -systemd', 'server-1 and client-1');
    await reader.on('workstation', `steppe job restart -yes -reschedule ${OWN} steppe-notifications`);
    await reader.on('client-1', 'kill $(cat /run/ntfy.id)');
    await cluster.steppe('job periodic force -detach shop/cron-sums');
    await untilStatus({ MessageFailure: { Error: expect.stringContaining('ECONNREFUSED') } });
    await startNtfy('client-1');
    await untilStatus({ MessageFailure: { RecoveredAt: expect.any(String) } });
    expect(await told()).toEqual([expect.stringContaining('shop'), expect.stringContaining('sums')]);
  });

  test('tell of the end', async () => {
    await cluster.steppe('job stop -detach shop');
    await untilStatus({ Findings: [] });
    expect((await told()).slice(2)).toEqual(Array(2).fill(expect.stringMatching(/^\[ended].*shop/)));
  });

  test('leave no job, policy or variable when they are turned off', async () => {
    await cluster.steppe('notifications disable');
    const lists = ['acl policy list', `job status ${OWN}`, `var list ${OWN}`].map((line) => cluster.steppe(line));
    expect((await Promise.all(lists)).join()).not.toMatch(/steppe-notifications|watcher/);
  });
});
