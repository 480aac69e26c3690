import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { silentLogger } from '@steppe/runtime';
import { spawn, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { NamespaceNetworks } from './namespace-networks.js';
import { runProgram, type RunProgram } from '../host/run-program.js';
import { inside } from '../testing/network-machine.js';

/**
 * The tests take place in a namespace of their own that stands for the machine, so that the real one keeps its
 * interfaces, rules and settings. A second namespace stands for another machine.
 */
const MACHINE = `steppe-test-${process.pid}`;
const OUTSIDE = `${MACHINE}-out`;
const onMachine = inside(MACHINE);

/** Why these tests cannot run here; empty if they can. */
function obstacle(): string {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'not root on Linux';
  const script = `ip netns add ${MACHINE} && nsenter --net=/run/netns/${MACHINE} sh -c 'ip link add name br0 type bridge && nft list tables'`;
  const { status, stderr } = spawnSync('sh', ['-c', script], { encoding: 'utf8' });
  spawnSync('ip', ['netns', 'delete', MACHINE]);
  return status === 0 ? '' : `no namespaces, bridges or nft (${stderr.trim()})`;
}

/** Answers to requests from a namespace. */
async function fetched(from: string, targets: readonly string[]): Promise<readonly string[]> {
  const script = `
const ask = (target) =>
  fetch('http://' + target, { signal: AbortSignal.timeout(20_000) }).then(
    (answer) => answer.text(),
    (error) => error.cause?.code ?? String(error),
  );
Promise.all(process.argv.slice(1).map(ask)).then((answers) => console.log(JSON.stringify(answers)));`;
  return JSON.parse(await inside(from)(process.execPath, ['-e', script, ...targets])) as readonly string[];
}

const BRIDGE = { name: 'nomad-b', subnet: '172.26.72.0/21', gateway: '172.26.72.1' };
const NODE = randomUUID();
const port = (value: number, to: number, hostIp: string) => ({ label: `p${value}`, value, to, hostIp });
const request = (allocId: string, ports: readonly ReturnType<typeof port>[] = []) =>
  ({ allocId, nodeId: NODE, mode: 'bridge', hostname: '', ports, bridge: BRIDGE }) as const;

const reason = obstacle();
(reason === '' ? describe : describe.skip)(
  `networks made of namespaces${reason === '' ? '' : ` (skipped: ${reason})`}`,
  () => {
    const networks = new NamespaceNetworks({ run: onMachine, logger: silentLogger });
    const [web, other] = [randomUUID(), randomUUID()];

    beforeAll(async () => {
      for (const name of [MACHINE, OUTSIDE]) await runProgram('ip', ['netns', 'add', name]);
      await onMachine('ip', ['link', 'add', 'm0', 'type', 'veth', 'peer', 'name', 'o0', 'netns', OUTSIDE]);
      const connect = (run: RunProgram, device: string, address: string): Promise<string> =>
        run('sh', ['-c', `ip address add ${address}/24 dev ${device}; ip link set ${device} up; ip link set lo up`]);
      await connect(onMachine, 'm0', '10.99.0.5');
      await connect(inside(OUTSIDE), 'o0', '10.99.0.9');
    });

    afterAll(async () => {
      for (const name of [web, other, MACHINE, OUTSIDE])
        await runProgram('ip', ['netns', 'delete', name]).catch(() => '');
    });

    test('forward ports from everywhere, and disappear completely', async () => {
      const { address, namespace } = await networks.create(
        request(web, [port(5_000, 80, '10.99.0.5'), port(5_001, 80, ''), port(80, 0, '')]),
      );
      expect([address, namespace]).toEqual(['172.26.72.2', `/run/netns/${web}`]);
      await expect(networks.create(request(other))).resolves.toMatchObject({ address: '172.26.72.3' });

      const server = `require('node:http').createServer((_, answer) => answer.end('hello')).listen(80, () => console.log(1))`;
      const process_ = spawn('nsenter', [`--net=${namespace}`, process.execPath, '-e', server]);
      await once(process_.stdout, 'data');
      const answers = await Promise.all([
        fetched(OUTSIDE, ['10.99.0.5:5000', '10.99.0.5:5001']),
        fetched(MACHINE, ['10.99.0.5:5000', '127.0.0.1:5001', '127.0.0.1:80', '127.0.0.1:5000']),
        fetched(other, ['10.99.0.5:5000', `${address}:80`]),
        fetched(web, ['10.99.0.5:5000', '127.0.0.1:80']),
      ]);
      expect(answers).toEqual([
        ['hello', 'hello'],
        // The last port is forwarded on a single address.
        ['hello', 'hello', 'hello', 'ECONNREFUSED'],
        ['hello', 'hello'],
        ['hello', 'hello'],
      ]);
      process_.kill('SIGKILL');
      await once(process_, 'close');

      await networks.remove(web);
      await networks.remove(other);
      await networks.remove(other);
      const left = await onMachine('sh', ['-c', 'ip netns list; ip -o link show type veth; nft list table ip steppe']);
      expect(left).not.toMatch(new RegExp(`${web}|${other}|172\\.26\\.72\\.[23]|${web.slice(0, 8)}`));
    });

    test('are found again with their address, and repaired', async () => {
      const first = await networks.create(request(web, [port(5_000, 80, '')]));
      await networks.create(request(other));
      await onMachine('nft', ['flush', 'ruleset']);
      const again = new NamespaceNetworks({ run: onMachine, logger: silentLogger });
      await expect(again.create(request(web, [port(5_000, 80, '')]))).resolves.toEqual(first);
      await expect(onMachine('nft', ['list', 'table', 'ip', 'steppe'])).resolves.toContain(
        `5000 : ${first.address} . 80`,
      );
    });

    test('stay if they cannot be repaired, because tasks may use them', async () => {
      await expect(networks.create(request(other, [port(5_000, 80, '')]))).rejects.toThrow('already forwarded');
      await expect(onMachine('ip', ['netns', 'list'])).resolves.toContain(other);
      await networks.remove(other);
    });

    test('are created anew if only their name has survived a reboot', async () => {
      await onMachine('touch', [`/run/netns/${other}`]);
      const { address } = await networks.create(request(other));
      await expect(inside(other)('ip', ['-o', 'address'])).resolves.toContain(address);
      await networks.remove(other);
    });

    test('do not take a port of another group', async () => {
      await expect(networks.create(request(other, [port(5_000, 80, '')]))).rejects.toThrow(
        'port 5000 is already forwarded to another group',
      );
      await expect(onMachine('ip', ['netns', 'list'])).resolves.not.toContain(other);
      await expect(networks.create(request(other, [port(5_000, 80, 'fd00::5')]))).rejects.toThrow(
        'port 5000 on fd00::5 cannot be forwarded: group networks do not support IPv6',
      );
    });

    test('do not take a port of a program on the node', async () => {
      const script = `require('node:net').createServer().listen(7000, '10.99.0.5', () => console.log(1))`;
      const program = spawn('nsenter', [`--net=/run/netns/${MACHINE}`, process.execPath, '-e', script]);
      await once(program.stdout, 'data');
      for (const hostIp of ['', '10.99.0.5']) {
        await expect(networks.create(request(other, [port(7_000, 80, hostIp)]))).rejects.toThrow(
          'port 7000 is already in use on this node',
        );
      }
      await expect(networks.create(request(other, [port(7_000, 80, '127.0.0.1')]))).resolves.toBeDefined();
      program.kill('SIGKILL');
      await once(program, 'close');
      await networks.remove(other);
    });

    test('are removed if their allocation is gone, but only those of the same node', async () => {
      const foreign = randomUUID();
      await networks.create({ ...request(foreign), nodeId: randomUUID() });
      await networks.create({ ...request(other), mode: 'none' });
      await networks.removeOthers(NODE, new Set([web]));
      const names = await onMachine('ip', ['netns', 'list']);
      expect([web, other, foreign].map((id) => names.includes(id))).toEqual([true, false, true]);
      await networks.remove(foreign);
    });

    test('have only a loopback interface without a bridge', async () => {
      const network = await networks.create({ ...request(other), mode: 'none' });
      expect(network.address).toBe('');
      const links = await inside(other)('ip', ['-o', 'link', 'show', 'up']);
      expect(links.trim().split('\n')).toHaveLength(1);
    });
  },
);
