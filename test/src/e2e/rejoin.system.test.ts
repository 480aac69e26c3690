// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { skipUnless } from '@steppe/testing';
import { PageReader } from '../docs/page-reader.js';
import { TestHosts, whyNoHosts } from '../docs/test-hosts.js';

const hosts = new TestHosts();
const reader = new PageReader(hosts);

const JOB = `job "idle" {
  group "idle" {
    disconnect {
      lost_after = "1h"
    }
    task "idle" {
      driver = "raw_exec"
      config {
        command = "/bin/sleep"
        args    = ["86400"]
      }
    }
  }
}`;
const TASK_PID = 'pgrep -xf "/bin/sleep 86400"';

const readdress = (name: string, address: string): Promise<string> =>
  reader.on(
    name,
    `ip address flush dev eth0; ip address add ${address}/24 dev eth0; ip route replace default dev eth0`,
  );

async function reboot(name: string): Promise<void> {
  await reader.on(name, 'systemctl poweroff');
  await reader.powerOn(name);
}

const reason = whyNoHosts();

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('a machine returns to its region', () => {
  let taskPid = '';

  beforeAll(async () => {
    await hosts.create({ alder: '10.0.0.11', birch: '10.0.0.12', cedar: '10.0.0.21' });
    await reader.on('alder and birch', 'ln -s /run/shared/server/main.mjs /usr/local/bin/steppe');
    await reader.on('cedar', 'ln -s /run/shared/worker/main.mjs /usr/local/bin/steppe-worker');
    await reader.on('alder', 'steppe init');
    await reader.on('cedar', 'steppe-worker join -no-start 10.0.0.11 CLIENT_TOKEN');
    await reader.on('cedar', `echo 'plugin "raw_exec" { config { enabled = true } }' >> /etc/steppe/worker.hcl`);
  });
  afterAll(() => hosts.remove());

  test('start needs no token', async () => {
    expect(await reader.refused('birch', 'steppe start')).toContain('has no agent');
    await reader.on('cedar', 'steppe-worker start', 'The client cedar is ready.');
    await reader.on('alder', `steppe job run -detach - <<'EOF'\n${JOB}\nEOF`);
    taskPid = await reader.on('cedar', `until ${TASK_PID}; do sleep 0.2; done`);
  });

  test('the only server and its saved connection follow a new address', async () => {
    await reboot('alder');
    await readdress('alder', '10.0.0.31');
    await reader.on('alder', 'env steppe start', 'The server alder is ready.');
    await reader.on('alder', 'steppe acl token self');
  });

  test('a running client follows its own new address and that of the server, and keeps its task', async () => {
    await readdress('cedar', '10.0.0.41');
    await reader.on('cedar', 'steppe-worker join 10.0.0.31 CLIENT_TOKEN', 'The client cedar is ready.');
    expect(await reader.on('cedar', 'openssl x509 -text -in /var/lib/steppe-worker/agent-cert.pem')).toContain(
      '10.0.0.41',
    );
    expect(await reader.on('cedar', TASK_PID)).toBe(taskPid);
  });

  test('the first server and the client join a region that was rebuilt elsewhere', async () => {
    await reader.on('alder', 'steppe operator snapshot save /run/shared/state.snap');
    await reader.on('alder', 'cp -r /etc/steppe/server-keys /run/shared/keys');
    await reader.on('birch', 'steppe init -keys-from=/run/shared/keys');
    expect(await reader.refused('cedar', 'steppe-worker join 10.0.0.12 CLIENT_TOKEN')).toContain('restore its state');
    await reader.on('birch', 'steppe operator snapshot restore /run/shared/state.snap');
    await reader.on('birch', 'steppe join-token create -role=server; steppe join-token create -role=client');
    expect(await reader.refused('alder', 'steppe join 10.0.0.12 SERVER_TOKEN')).toContain('a separate copy');

    await reader.on('cedar', 'steppe-worker join 10.0.0.12 CLIENT_TOKEN', 'The client cedar is ready.');
    await reboot('alder');
    await reader.on('alder', 'steppe join 10.0.0.12 SERVER_TOKEN', 'The server alder is ready.');
    await reader.on('alder', 'test -d /var/lib/steppe/server.old-*/etcd/data');
    expect(await reader.on('birch', 'env steppe operator raft list-peers')).toContain('alder.global');
    expect(await reader.on('cedar', TASK_PID)).toBe(taskPid);
  });

  test('a voter under systemd moves although the quorum needs it', async () => {
    await reader.on('alder', 'env steppe start -systemd', 'The server alder is ready.');
    await reader.on('birch', 'steppe operator raft list-peers | grep "alder.*true"');
    await readdress('alder', '10.0.0.51');
    await reader.on('alder', 'steppe join 10.0.0.12 SERVER_TOKEN', 'The server alder is ready.');
    expect(await reader.on('birch', 'steppe operator raft list-peers')).toContain('10.0.0.51');
  });
});
