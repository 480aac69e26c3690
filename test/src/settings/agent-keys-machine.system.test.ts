import { afterAll, expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { Cluster } from '../kit/cluster.js';
import { shell } from '../kit/single-node.js';

const ADDRESS = '192.0.2.1';
/** A machine whose connections to its own address come from another one. Everything on it ends with the agent. */
const MACHINE = `mount -t tmpfs tmpfs /run && ip link set lo up && ip link add eth0 type bridge && ip link set eth0 up &&
  ip address add ${ADDRESS}/24 dev eth0 && ip address add 198.51.100.1/32 dev lo && nft list tables &&
  ip route replace local ${ADDRESS} dev eth0 src 198.51.100.1 table local`;
const UNSHARE = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc', 'sh', '-c'];
const hasMachine = process.getuid?.() === 0 && spawnSync('unshare', [...UNSHARE, MACHINE]).status === 0;

const cluster = new Cluster();
afterAll(() => cluster.stop());

const testWithNamespaces = skipUnless(test, hasMachine, 'needs root and namespaces');

testWithNamespaces(
  'agents of other machines need no key with insecure, and groups get the configured bridge',
  async () => {
    const config = `
     bind_addr = "0.0.0.0"
     insecure = true
     server { enabled = true bootstrap_expect = 1 scheduler_threads = false }
     client {
       enabled = true
       network_interface = "eth0"
       cpu_total_compute = 4000
       bridge_network_name = "own"
       bridge_network_subnet = "10.77.0.0/24"
       bind_wildcard_default_host_network = false
       options { "driver.allowlist" = "raw_exec" "driver.raw_exec.enable" = "1" "alloc_dir.mounts" = "false" }
     }`;
    const runner = ['unshare', ...UNSHARE, `${MACHINE} && exec "$@"`, 'sh', process.execPath] as const;
    const agent = await cluster.add({ host: ADDRESS, config, runner }).start();
    const inside = (...command: readonly string[]): string =>
      spawnSync('nsenter', [`--net=/proc/${agent.pid}/ns/net`, ...command], { encoding: 'utf8' }).stdout;
    const Tasks = [{ Name: 'main', Driver: 'raw_exec', Config: shell('true') }];
    const Networks = [{ Mode: 'bridge', ReservedPorts: [{ Label: 'http', Value: 5_000, To: 8_080 }] }];
    const Job = { ID: 'web', TaskGroups: [{ Name: 'g', Networks, Tasks }] };
    const put = `fetch('http://127.0.0.1:4646/v1/jobs', { method: 'PUT', body: process.argv[1] }).then((reply) => console.log(reply.status))`;
    await eventually(() => expect(inside(process.execPath, '-e', put, JSON.stringify({ Job }))).toContain('200'));
    await eventually(() => {
      expect(inside('ip', '-o', 'address')).toMatch(/ own\S* +inet 10\.77\.0\./);
      expect(inside('nft', 'list', 'ruleset')).toMatch(/192\.0\.2\.1.*5000/);
    });
  },
);
