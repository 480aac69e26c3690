// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { existsSync } from 'node:fs';
import { PageReader } from './page-reader.js';
import { TestHosts, whyNoHosts } from './test-hosts.js';

const hosts = new TestHosts();
const reader = new PageReader(hosts);
const reason = existsSync('/usr/sbin/nft') ? whyNoHosts() : 'nft is not installed';

const AGENTS = ['server-1', 'server-2', 'server-3', 'client'];
const NODES = `steppe node status -t '{{ range . }}{{ .Address }} {{ .Status }}{{ end }}'`;
const MEMBERS = `steppe operator api /v1/agent/members | node -p 'JSON.parse(fs.readFileSync(0)).Members.map((m) => m.Addr + " " + m.Status).join("\\n")'`;

/** @param places - the last part of an address, a slash, and a port. @returns those that accept a connection */
async function reachable(machine: string, ...places: readonly string[]): Promise<readonly string[]> {
  const script = `for place in ${places.join(' ')}; do if (: </dev/tcp/203.0.113.$place) 2>/dev/null; then echo $place; fi; done`;
  return (await reader.on(machine, script)).split('\n').filter(Boolean);
}

const portsOf = (server: number): readonly string[] => [4646, 4647, 4648, 4649].map((port) => `${server}/${port}`);

async function join(machine: string, role: string, server: number): Promise<string> {
  await reader.on('server-1', `steppe join-token create -role=${role}`);
  return reader.on(machine, `steppe join -systemd -close-ports 203.0.113.${server} ${role.toUpperCase()}_TOKEN`);
}

/** The hosts keep their networks and `/run` while they are off, which a real machine loses. */
async function powerCycle(machine: string, change = ':'): Promise<void> {
  await reader.on(machine, 'systemctl poweroff');
  await reader.powerOn(machine);
  await reader.on(machine, `nft flush ruleset; ${change}`);
}

const moveTo = (last: number): string =>
  `ip -4 address flush dev eth0; ip address add 203.0.113.${last}/24 dev eth0; ip route add default dev eth0`;

const findings = async (): Promise<string> => reader.on('server-1', 'steppe doctor || true');

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('closed ports', () => {
  beforeAll(async () => {
    const last = { 'server-1': 11, 'server-2': 12, 'server-3': 13, client: 21, outsider: 99 };
    await hosts.create(Object.fromEntries(Object.entries(last).map(([name, each]) => [name, `203.0.113.${each}`])));
    await reader.on('each server and client', 'ln -s /run/shared/server/main.mjs /usr/local/bin/steppe');
  });
  afterAll(() => hosts.remove());

  test('are recommended by doctor, whose remedy closes them', async () => {
    await reader.on('server-1', 'steppe init -systemd -address=203.0.113.11');
    expect(await reachable('outsider', ...portsOf(11))).toEqual(portsOf(11));
    expect(await findings()).toContain('[info] security.ports: server server-1.global');
    await reader.on('server-1', 'nft add table inet foreign; steppe start -close-ports');
    expect(await reachable('outsider', ...portsOf(11))).toEqual(['11/4646']);
    await reader.on('server-1', 'nft list tables', 'table inet foreign', 'table inet steppe-agent-4646');
  });

  test('let servers and clients join, and refuse an outsider', async () => {
    for (const output of [
      await join('server-2', 'server', 11),
      await join('server-3', 'server', 12),
      await join('client', 'client', 13),
    ])
      expect(output).not.toContain('Cannot connect');
    expect(await reachable('outsider', ...portsOf(12), ...portsOf(13), '21/4646')).toEqual(['12/4646', '13/4646']);
    await eventually(async () => expect(await reachable('server-2', '21/4646')).toEqual(['21/4646']));
    expect(await findings()).not.toMatch(/security\.ports|close_ports/);
    expect(await reader.on('server-1', 'steppe operator api /v1/agent/members')).toContain('"closed_ports":"1"');
    expect(await reader.on('client', 'cat /var/lib/steppe-worker/closed-ports.json')).toContain('203.0.113.13');

    const metrics = `curl -sk -o /dev/null -w '%{http_code}' https://203.0.113.11:4646/v1/metrics`;
    await reader.on('outsider', metrics, '403');
  });

  test('are restored when another program deletes the rules', async () => {
    await reader.on('server-2', 'nft flush ruleset');
    await eventually(() => reader.on('server-2', 'nft list tables', 'table inet steppe-agent-4646'));
    expect(await reachable('outsider', '12/4647')).toEqual([]);
  });

  test('admit a client and a server with new addresses', async () => {
    await powerCycle('client', moveTo(22));
    await reader.on('client', 'steppe start');
    await reader.on('server-1', NODES, '203.0.113.22 ready');
    // The first server has no others in its configuration.
    await powerCycle('server-1', moveTo(14));
    await reader.on('server-1', 'steppe start');
    await reader.on('server-1', MEMBERS, '203.0.113.12 alive', '203.0.113.13 alive', '203.0.113.14 alive');
  });

  test('outlast a reboot of all machines, also without a quorum', async () => {
    await Promise.all(AGENTS.map((machine) => powerCycle(machine)));
    await reader.on('server-2 and client', 'systemctl boot');
    expect(await reachable('outsider', '12/4647', '12/4648', '22/4646')).toEqual([]);
    expect(await reachable('server-3', '12/4647', '12/4648', '22/4646')).toHaveLength(3);
    await reader.on('server-1 and server-3', 'systemctl boot');
    await reader.on('server-1', NODES, '203.0.113.22 ready');
  });

  test('tell an evicted client why they refuse it', async () => {
    await reader.on('server-1', `steppe node evict $(steppe node status -t '{{ range . }}{{ .ID }}{{ end }}')`);
    await powerCycle('client', moveTo(23));
    expect(await reader.refused('client', 'steppe start')).toContain('evicted');
    expect(await reachable('client', '12/4647', '13/4647', '14/4647')).toEqual([]);
  });

  test('are reported if the agent cannot enforce them, and can be opened again', async () => {
    const dropIn = '/etc/systemd/system/steppe.service.d';
    await reader.on('server-3', `rm -r ${dropIn}; systemctl stop steppe; nft flush ruleset; systemctl boot`);
    await eventually(async () => expect(await findings()).toContain('the agent cannot enforce close_ports'));
    await reader.on('server-3', 'steppe start');
    expect(await reachable('outsider', '13/4647')).toEqual([]);
    await reader.on('server-3', `steppe start -close-ports=false; test ! -e ${dropIn}`);
    expect(await reachable('outsider', '13/4647')).toEqual(['13/4647']);
    await reader.on('server-2', 'steppe leave -uninstall');
    expect(await reader.on('server-2', `nft list tables; test ! -e ${dropIn}`)).toBe('');
  });
});
