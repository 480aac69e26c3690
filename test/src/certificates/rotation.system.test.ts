// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { PageReader } from '../docs/page-reader.js';
import { TestHosts, whyNoHosts } from '../docs/test-hosts.js';

const hosts = new TestHosts();
const reader = new PageReader(hosts);
const run = (line: string): Promise<string> => reader.on('server-1', line);

const SAVED_CA = '~/.config/steppe/connection-ca.pem';
const RESUME = 'resume it with `steppe tls ca rotate`';
const HEALTH = 'steppe operator api /v1/agent/health';
const CONNECTIONS = `ss -Htn state established '( sport = :4647 or sport = :4649 )' | awk '{ print $3, $4 }' | sort`;
const CURL = `curl -sS -H "X-Nomad-Token: $(cat /etc/steppe/server-keys/management.token)"`;
/** Writes through every agent, as a caller that knows only the first CA. */
const REQUESTS = `while [ ! -e enough ]; do for host in 11 12 13 21; do
  ${CURL} --cacert first-ca.pem -X PUT \\
    -d '{"Items":{"at":"'$RANDOM'"}}' -w ' %{http_code}\\n' https://10.0.0.$host:4646/v1/var/load || true
  sleep 0.2
done; done > replies 2>&1 && touch ended &`;

const joinCommand = async (role: string, flags = ''): Promise<string> =>
  (await run(`steppe join-token create -role=${role} 2>/dev/null`)).trim().replace('join', `join ${flags}`);

const rotateUntil = (text: string): Promise<string> =>
  run(`: > progress; steppe tls ca rotate > progress 2>&1 &
    until grep -q '${text}' progress; do kill -0 $! || { cat progress; exit 1; }; sleep 0.05; done; kill -9 $!`);

/** Every agent has a certificate of the only CA in the saved connection. */
async function expectOneCa(): Promise<void> {
  const ca = await run(`cat ${SAVED_CA}`);
  expect(ca.match(/BEGIN/g)).toHaveLength(1);
  await reader.on('server and client', `openssl verify -CAfile <(echo '${ca}') /var/lib/steppe*/agent-cert.pem`);
  expect(await reader.on('client', 'cat /var/lib/steppe-worker/agent-ca.pem')).toBe(ca);
  for (const host of [11, 12, 13]) {
    expect(JSON.parse(await run(`curl -sS --cacert ${SAVED_CA} https://10.0.0.${host}:4646/v1/join/ca`)).CA).toBe(ca);
  }
  await reader.on('server', 'test ! -e /var/lib/steppe/tls/rotation.json');
  expect(await run(HEALTH)).not.toContain(RESUME);
}

const reason = whyNoHosts();

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('steppe tls ca rotate', () => {
  beforeAll(async () => {
    await hosts.create({
      'server-1': '10.0.0.11',
      'server-2': '10.0.0.12',
      'server-3': '10.0.0.13',
      client: '10.0.0.21',
    });
    await reader.on('server and client', 'ln -s /run/shared/server/main.mjs /usr/local/bin/steppe');
    await run(`steppe init -systemd; cp ${SAVED_CA} first-ca.pem`);
    await reader.on('server-2', await joinCommand('server'));
    await Promise.all([
      reader.on('server-3', await joinCommand('server', '-systemd')),
      reader.on('client', await joinCommand('client')),
    ]);
    await run('steppe operator raft list-peers | grep -c true | grep 3');
  });
  afterAll(() => hosts.remove());

  test('resumes after an interruption, fails no request, and ends old tokens and connections, but no tunnel of etcd', async () => {
    await reader.on('server', `${CONNECTIONS} > before; test -s before`);
    await run(`(${REQUESTS}) > /dev/null 2>&1`);
    await rotateUntil('2/3');
    expect(await run('steppe doctor -json || true')).toContain(RESUME);
    expect(await run('steppe tls ca rotate')).toMatch(/Resuming[^]*has a new CA[^]*steppe backup/);
    const replies = await run('touch enough; until [ -e ended ]; do sleep 0.1; done; cat replies');
    expect(
      replies
        .trim()
        .split('\n')
        .filter((line) => !/ 200$|^\{/.test(line)),
    ).toEqual([]);
    await expectOneCa();
    await reader.on(
      'server',
      `${CONNECTIONS} | grep -Fxf before > kept; grep ':4649 ' kept; if grep ':4647 ' kept; then exit 1; fi`,
    );
    expect(await run('steppe join-token list')).not.toContain('active');
  });

  test('keeps the key out of the state and the logs, and out of a read-only /etc', async () => {
    const key = (await reader.on('server-2', 'sed -n 2p /etc/steppe/server-keys/ca-key.pem')).trim();
    const holders = await run(
      `grep -rlF -D skip '${key}' /etc/steppe /var/lib/steppe /run/steppe.log | xargs stat -c '%n %U %a'`,
    );
    expect(holders).toMatch(/^\/var\/lib\/steppe\/tls\/\w+\.pem steppe 600\n$/);
  });

  test('continues under another leader and after a restart, and other saved connections keep working', async () => {
    await rotateUntil('1/3');
    await run('steppe operator raft transfer-leadership -peer-address=10.0.0.12:4647');
    await run('systemctl restart steppe');
    await run(`${HEALTH} | grep -F '${RESUME}'`);
    expect(await run('steppe tls ca rotate')).toContain('Resuming');
    await expectOneCa();
    await reader.on('server-3 and client', 'steppe operator api /v1/status/leader');
    // The header is made of the gossip tag `https_addr` of each server.
    expect(await run(`curl -sSi --cacert ${SAVED_CA} https://10.0.0.11:4646/v1/status/leader`)).toContain(
      'X-Steppe-Servers: https://10.0.0.11:4646 https://10.0.0.12:4646 https://10.0.0.13:4646',
    );
  });

  test('names agents that are off, leaves them out with -force, and join brings them back', async () => {
    await reader.on('server-3 and client', 'systemctl poweroff');
    // Requests cost far less than commands, and the wait is long.
    for (const [path, status] of [
      ['nodes', 'down'],
      ['agent/members', 'failed'],
    ]) {
      await run(
        `until ${CURL} --cacert ${SAVED_CA} https://10.0.0.11:4646/v1/${path} | grep '"Status":"${status}"'; do sleep 1; done`,
      );
    }
    await run('steppe node status | grep down && steppe server members | grep failed');
    const before = await run(`cat ${SAVED_CA}`);
    expect(await reader.refused('server-1', 'steppe tls ca rotate')).toMatch(
      /cut off:\s+node client .*\s+server server-3/,
    );
    expect(await run(`cat ${SAVED_CA}`)).toBe(before);
    expect(await run('steppe tls ca rotate -force')).toMatch(/left out:\s+node client .*\s+server server-3/);
    await reader.powerOn('server-3 and client');
    await Promise.all([
      reader.on('server-3', await joinCommand('server', '-systemd')),
      reader.on('client', await joinCommand('client')),
    ]);
    await expectOneCa();
  });

  test('join updates a saved connection whose CA is neither the first nor the current one', async () => {
    await eventually(() => run('steppe tls ca rotate'));
    await reader.on('server-3', `sed -i 's/^{/{ "token": "any",/; /^ *"token": ""/d' ~/.config/steppe/connection.json`);
    for (const [name, role] of [
      ['server-3', 'server'],
      ['client', 'client'],
    ] as const) {
      expect(await reader.on(name, await joinCommand(role))).toContain('Updated the connection');
      expect(await reader.on(name, `cat ${SAVED_CA}`)).toBe(await run(`cat ${SAVED_CA}`));
    }
  });
});
