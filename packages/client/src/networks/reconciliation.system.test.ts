import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { eventually, RecordingLogger, skipUnless } from '@steppe/testing';
import { randomUUID } from 'node:crypto';
import type { RunProgram } from '../host/run-program.js';
import { canCreateNetworks, hasProgram, inside, NetworkMachine } from '../testing/network-machine.js';
import { EngineForwarding } from './engine-forwarding.js';
import { NamespaceNetworks } from './namespace-networks.js';

const BRIDGE = { name: 'nomad-b', subnet: '172.26.72.0/21', gateway: '172.26.72.1' };
const NODE = randomUUID();
const portsOf = (values: readonly number[]) => values.map((value) => ({ label: 'p', value, to: 80, hostIp: '' }));
const request = (allocId: string, ...ports: readonly number[]) =>
  ({ allocId, nodeId: NODE, mode: 'bridge', hostname: '', ports: portsOf(ports), bridge: BRIDGE }) as const;

const ECHO = `const socket = require('node:dgram').createSocket('udp4');
socket.on('message', (data, { port, address }) => socket.send(data, port, address)).bind(80);`;
/** Sends from a fixed port, once or until the answer comes. */
const SEND = `const [host, port, waits] = process.argv.slice(1);
const socket = require('node:dgram').createSocket('udp4');
const send = () => socket.send('x', Number(port), host, () => (waits ? setTimeout(send, 100) : process.exit()));
socket.on('message', () => process.exit()).bind(4000, send);`;

const isPossible = canCreateNetworks() && hasProgram('busybox');
skipUnless(
  describe,
  isPossible,
  'needs root, ip, nft and busybox',
)('the networks of groups', () => {
  let machine: NetworkMachine;
  let logger: RecordingLogger;
  let networks: NamespaceNetworks;
  let web: string;
  const logged = (level: string) => logger.lines.filter((line) => line.level === level).map(({ fields }) => fields);
  const send = (from: string, ...args: readonly string[]) => inside(from)(process.execPath, ['-e', SEND, ...args]);

  beforeEach(async () => {
    machine = await new NetworkMachine().start();
    logger = new RecordingLogger();
    networks = new NamespaceNetworks({ run: machine.run, logger });
    web = machine.allocId();
  });
  afterEach(() => machine.stop());

  test('are repaired after each kind of damage, which is logged once', async () => {
    await networks.create(request(web, 5_000));
    await Promise.all([machine.serve(web), machine.serve(machine.outside)]);
    const device = `v${web.slice(0, 8)}`;
    const damages = [
      ['nft flush ruleset', 'table steppe, ports 5000'],
      ['nft flush ruleset', 'table steppe, ports 5000'],
      ['nft flush chain ip steppe postrouting', 'table steppe'],
      ['nft flush map ip steppe any_tcp_ports', 'ports 5000'],
      ['echo 0 >/proc/sys/net/ipv4/ip_forward', 'ip_forward'],
      ['ip address flush dev nomad-b', 'interface nomad-b'],
      ['ip link set nomad-b down', 'interface nomad-b'],
      ['ip link delete nomad-b', `interface nomad-b, interface ${device}, conf/nomad-b/route_localnet`],
      [`ip link delete ${device}`, `interface ${device}`],
    ] as const;
    for (const [damage] of damages) {
      await machine.sh(damage);
      await networks.reconcile();
      await machine.reach(machine.outside, '10.99.0.5:5000');
      await machine.reach(machine.name, '127.0.0.1:5000');
      await machine.reach(web, '10.99.0.9');
    }
    await networks.reconcile();
    expect(logged('info').map(({ restored }) => restored)).toEqual(damages.map(([, restored]) => restored));
  });

  test('cost one program in a quiet round, and none without groups', async () => {
    const run = jest.fn<RunProgram>(machine.run);
    networks = new NamespaceNetworks({ run, logger });
    await networks.create(request(web, 5_000));
    // The kernel takes a moment to report the carrier of a new interface.
    await eventually(async () => {
      run.mockClear();
      await networks.reconcile();
      expect(run).toHaveBeenCalledTimes(1);
    });
    await machine.sh('nft flush ruleset');
    await networks.remove(web);
    run.mockClear();
    await networks.reconcile();
    expect(run).not.toHaveBeenCalled();
  });

  test('get a port that a restored rule set forwards to a group that has gone', async () => {
    await networks.create(request(machine.allocId()));
    await machine.sh('nft add element ip steppe any_tcp_ports { 5000 : 172.26.72.99 . 80 }');
    await networks.create(request(web, 5_000));
    await expect(machine.sh('nft list table ip steppe')).resolves.not.toContain('172.26.72.99');
  });

  test('keep their gateway when a group stops, also on a bridge without a fixed MAC address', async () => {
    const [first, device] = [machine.allocId(), (id: string): string => `v${id.slice(0, 8)}`];
    const mac = async () => /link\/ether (\S+)/.exec(await machine.sh('ip link show nomad-b'))?.[1];
    await networks.create(request(first));
    await networks.create(request(web));
    await machine.sh(`ip link set ${device(first)} address 02:00:00:00:00:01`);
    await expect(mac()).resolves.toBe('02:53:ac:1a:48:01');
    await machine.sh(`ip link delete nomad-b; ip link add nomad-b type bridge; ip link set nomad-b up
      ip address add 172.26.72.1/21 dev nomad-b
      for port in ${device(first)} ${device(web)}; do ip link set $port master nomad-b; done`);
    await expect(mac()).resolves.toBe('02:00:00:00:00:01');
    await machine.serve(machine.name);
    await inside(web)('sh', ['-c', 'ip neighbour replace 172.26.72.1 lladdr 02:00:00:00:00:01 dev eth0']);

    await new NamespaceNetworks({ run: machine.run, logger }).remove(first);
    await expect(mac()).resolves.toBe('02:00:00:00:00:01');
    await machine.reach(web, '172.26.72.1');
  });

  skipUnless(
    test,
    hasProgram('conntrack'),
    'conntrack is not installed',
  )('receive from a UDP sender that was there first, and leave other flows alone', async () => {
    const other = machine.allocId();
    await networks.create(request(other));
    await machine.sh('echo 600 >/proc/sys/net/netfilter/nf_conntrack_udp_timeout');
    await send(machine.outside, '10.99.0.5', '5000');
    await send(other, '10.99.0.9', '5000');
    const flows = () => machine.sh('conntrack -L -p udp --dport 5000');
    await eventually(async () => expect((await flows()).trim().split('\n')).toHaveLength(2));

    await networks.create(request(web, 5_000));
    machine.spawn(web, [process.execPath, '-e', ECHO]);
    await send(machine.outside, '10.99.0.5', '5000', 'waits');
    await networks.remove(web);
    expect((await flows()).trim().split('\n')).toEqual([expect.stringContaining('src=172.26.72.2 dst=10.99.0.9')]);
    expect(logged('warn')).toEqual([]);
  });

  test('work without conntrack, with one warning', async () => {
    const run: RunProgram = (program, ...rest) =>
      program === 'conntrack' ? Promise.reject(new Error('spawn conntrack ENOENT')) : machine.run(program, ...rest);
    networks = new NamespaceNetworks({ run, logger });
    await networks.create(request(web, 5_000, 5_001));
    await networks.remove(web);
    expect(logged('warn')).toEqual([{ remedy: 'install the program conntrack' }]);
  });

  test('are cleaned up beside namespaces that cannot be entered', async () => {
    const foreign = [machine.allocId(), machine.allocId()].map((id) => `/run/netns/${id}`);
    await machine.run('touch', foreign.slice(0, 1));
    await networks.create(request(web));
    await machine.run('touch', foreign.slice(1));
    await networks.removeOthers(NODE, new Set());
    await machine.run('ls', foreign);
    await expect(machine.sh('ip netns list')).resolves.not.toContain(web);
    expect(logger.lines).toEqual([]);
  });

  skipUnless(
    describe,
    hasProgram('iptables-nft'),
    'iptables is not installed',
  )('that an engine holds', () => {
    const bridge = { name: 'nomad', subnet: '172.26.64.0/21', gateway: '172.26.64.1' };
    const ENGINE_RULES =
      'iptables-nft -t nat -A PREROUTING -p tcp --dport 5000 -j DNAT --to-destination 172.26.64.2:80';
    const start = async (mayHaveEnded = async () => false): Promise<EngineForwarding> => {
      const forwarding = new EngineForwarding('nomad', { run: machine.run, logger });
      await forwarding.add({ ...request(web, 5_000), bridge, address: '172.26.64.2', namespace: '', mayHaveEnded });
      return forwarding;
    };
    const rules = () => machine.sh('nft list ruleset');

    beforeEach(async () => {
      await networks.create({ ...request(web), bridge: { ...bridge, name: 'cni-podman1' } });
      await machine.sh('nft flush ruleset');
    });

    test('are forwarded only while the rules of the engine are missing', async () => {
      await Promise.all([machine.serve(web), machine.serve(machine.outside), machine.sh(ENGINE_RULES)]);
      await start();
      await expect(rules()).resolves.not.toContain('steppe');

      await machine.sh('nft flush ruleset');
      const restarted = await start();
      await machine.reach(machine.outside, '10.99.0.5:5000');
      await machine.reach(web, '10.99.0.9');
      await restarted.reconcile();
      expect(logged('info')).toEqual([{ bridge: 'cni-podman1', restored: 'table steppe-engine-nomad, ports 5000' }]);

      await machine.sh(ENGINE_RULES);
      await restarted.reconcile();
      await expect(rules()).resolves.not.toContain(web);
    });

    test('lose their ports with their allocation', async () => {
      await machine.sh(ENGINE_RULES);
      const forwarding = await start();
      await machine.sh('nft flush ruleset');
      await forwarding.reconcile();
      const next = new EngineForwarding('nomad', { run: machine.run, logger });
      await next.removeOthers(randomUUID(), new Set());
      await next.removeOthers(NODE, new Set([web]));
      await expect(rules()).resolves.toContain(web);
      await next.removeOthers(NODE, new Set());
      await expect(rules()).resolves.not.toContain(web);
      await forwarding.reconcile();
      await expect(rules()).resolves.toContain(web);
      await forwarding.remove(web);
      await expect(rules()).resolves.not.toContain(web);
    });

    test('are not forwarded after their container has ended', async () => {
      await machine.sh(ENGINE_RULES);
      const forwarding = await start(async () => true);
      await machine.sh('nft flush ruleset');
      await forwarding.reconcile();
      await expect(rules()).resolves.toBe('');
    });

    test('are left alone if the engine writes no rules', async () => {
      await start();
      await expect(rules()).resolves.toBe('');
    });
  });
});
