// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { randomUUID } from 'node:crypto';
import { InitCluster } from '../deploy/init-cluster.js';
import { whyNoHosts } from '../docs/test-hosts.js';

const cluster = new InitCluster();
const { reader } = cluster;
const reason = whyNoHosts();

const RECEIVER = `require('http').createServer((request, response) =>
  response.end(console.log(request.method, request.socket.remoteAddress))).listen(8080)`;
const ENABLE = 'notifications enable -webhook=http://10.0.0.2:8080/ -ping=http://10.0.0.2:8080/';
const PASSPHRASE = '-passphrase-file=/run/shared/passphrase';

const countPings = async (address: string): Promise<number> =>
  (await reader.on('workstation', 'cat /run/requests')).split(`GET ::ffff:${address}\n`).length - 1;

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('the watcher', () => {
  beforeAll(async () => {
    await cluster.start();
    await reader.on('workstation', `(setsid node -e "${RECEIVER}" > /run/requests 2>&1 &)`);
    await cluster.joinClient('client-1');
  });
  afterAll(() => cluster.hosts.remove());

  test('comes back by itself after a restore onto other machines', async () => {
    await cluster.steppe(ENABLE);
    await reader.on('server-1', 'echo correct horse battery > /run/shared/passphrase');
    await cluster.steppe(`backup ${PASSPHRASE} /run/shared/backup`, 'server-1');
    await reader.on('server-1 and client-1', 'systemctl poweroff');
    await reader.on('workstation', 'rm ~/.config/steppe/connection.json');
    await cluster.steppe(`init ${PASSPHRASE} -restore=/run/shared/backup -client=false`);
    await cluster.joinClient('client-2', '10.0.0.2');
    // Otherwise the servers wait five minutes for the old node.
    await reader.on('workstation', 'steppe machine remove -yes client-1');
    await eventually(async () => expect(await countPings('10.0.0.22')).toBe(1));
    expect(await cluster.steppe('notifications status')).toContain('runs on client-2');
  });

  test('runs in a region without ACLs', async () => {
    await reader.powerOn('server-1');
    await reader.on('server-1', `echo 'client { cgroup_parent = "deploy-${randomUUID()}" }' > dev.hcl`);
    await reader.on('server-1', '(setsid steppe agent -dev -config=dev.hcl > dev.log 2>&1 &)');
    await reader.on('server-1', 'export STEPPE_ADDR=http://127.0.0.1:4646');
    await reader.on('server-1', 'steppe node status | grep ready');
    await cluster.steppe(ENABLE, 'server-1');
    await eventually(async () => expect(await countPings('10.0.0.11')).toBe(2));
    await cluster.steppe('notifications disable', 'server-1');
    expect(await cluster.steppe('notifications status', 'server-1')).toContain('are off');
  });
});
