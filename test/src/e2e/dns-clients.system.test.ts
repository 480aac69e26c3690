import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, jobSpec, programOnPath, skipUnless, type Program } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { Cluster } from '../kit/cluster.js';
import { killWithDescendants, runProgram } from '../kit/programs.js';
import { instancesJob, loopbackAddresses } from '../kit/service-instances.js';
import { recursorProgram } from './mock-recursor.js';

const SERVICES = [1, 30, 500].flatMap((size) =>
  [4, 6].map((family) => ({
    name: `v${family}-${size}`,
    size,
    family,
    addresses: (family === 4
      ? loopbackAddresses(size)
      : Array.from({ length: size }, (_, n) => `fd00::${n + 1}`)
    ).toSorted(),
  })),
);

/** `direct` reaches the server on port 53, which is the only one that C libraries ask. */
const SERVERS = [
  {
    title: "the agent's port",
    host: '127.0.0.1',
    port: 8_600,
    direct: '127.0.1.1',
    dnsmasq: '127.0.1.2',
    unbound: '127.0.1.3',
  },
  {
    title: "the tasks' name server",
    host: '172.26.72.1',
    port: 53,
    direct: '172.26.72.1',
    dnsmasq: '127.0.2.2',
    unbound: '127.0.2.3',
  },
];

/** A machine without a network. The device `idle` has no carrier. */
const MACHINE = `ip link set lo up
mount -t tmpfs tmpfs /run
ip link add idle type veth peer name idle-peer
ip address add 10.0.0.5/32 dev idle
ip link set idle up
nft 'add table ip test; add chain ip test out { type nat hook output priority -100; }'
nft 'add rule ip test out ip daddr 127.0.1.1 meta l4proto { tcp, udp } redirect to 8600'`;

const GETADDRINFO = `#include <netdb.h>
#include <stdio.h>
int main(int argc, char **argv) {
  struct addrinfo *each, hints = { .ai_family = *argv[2] == '4' ? AF_INET : AF_INET6, .ai_socktype = SOCK_STREAM };
  char host[64];
  if (getaddrinfo(argv[1], 0, &hints, &each)) return 0;
  for (; each; each = each->ai_next)
    if (!getnameinfo(each->ai_addr, each->ai_addrlen, host, sizeof host, 0, 0, NI_NUMERICHOST)) puts(host);
}`;

const entering = ({ pid }: { readonly pid: number }) => ['nsenter', `--target=${pid}`, '--net', '--mount', '--'];

const missing = ['haproxy', 'dnsmasq', 'unbound', 'musl-gcc', 'gcc', 'dig', 'curl'].find(
  (name) => programOnPath(name) === undefined,
);
const isPossible =
  missing === undefined && spawnSync('unshare', ['--net', '--mount', 'sh', '-ec', MACHINE]).status === 0;

skipUnless(
  describe,
  isPossible,
  missing === undefined ? 'needs root, ip and nft' : `${missing} is not installed`,
)('real DNS clients', () => {
  const cluster = new Cluster();
  const { directory } = cluster;
  let runner: readonly string[];

  function start(file: string, ...args: readonly string[]): Program {
    const program = runProgram(file, args, { runner });
    cluster.onStop(() => killWithDescendants(program));
    return program;
  }

  /** @returns the sorted lines of the output */
  async function run(script: string): Promise<readonly string[]> {
    const program = start('sh', '-ec', `cd ${directory}; ${script}`);
    if ((await program.exit) !== 0) throw new Error(`${script}: ${program.output}`);
    return program.stdout
      .split('\n')
      .filter((line) => line !== '' && !line.startsWith(';'))
      .toSorted();
  }

  const dig = (args: string) => run(`dig -r +short +timeout=20 ${args}`);

  function lookUp(library: string, server: string, service: string, family: number, options = '') {
    cluster.write('resolv.conf', `nameserver ${server}\noptions timeout:20 ${options}\n`);
    return run(`./${library} ${service}.service.consul. ${family}`);
  }

  beforeAll(async () => {
    // The link to the machine's file may end in /run, which is replaced.
    const script = `file=$(readlink -m /etc/resolv.conf); ${MACHINE}
      case $file in /run/*) install -D /dev/null $file; esac
      mount --bind ${cluster.write('resolv.conf', '')} $file; exec "$@"`;
    const config = `client { enabled = true network_interface = "lo" cpu_total_compute = 1000 }
      dns { enabled = true address = "0.0.0.0" recursors = ["127.0.0.1:5353"] }
      plugin "raw_exec" { config { enabled = true } }`;
    await cluster
      .addServer({
        name: 'one',
        host: '127.0.0.1',
        config,
        runner: ['unshare', '--net', '--mount', 'sh', '-ec', script, 'sh', process.execPath],
      })
      .start();
    runner = entering(cluster.agent('one'));
    // The recursor ends with its input.
    const recursor = start(
      'sh',
      '-c',
      'echo entered; sleep 3600 | "$@"',
      'sh',
      process.execPath,
      '-e',
      recursorProgram(5_353),
    );
    await recursor.waitFor('entered');
    // It keeps the namespaces while the agent restarts.
    runner = entering(recursor);
    const Services = [{ Name: 'alias', Provider: 'nomad', Address: 'db.example.test' }];
    const bridged = jobSpec('alias', { group: { Networks: [{ Mode: 'bridge' }], Services } });
    for (const Job of [bridged, ...SERVICES.map(({ name, addresses }) => instancesJob(name, name, addresses))]) {
      cluster.write('job.json', JSON.stringify({ Job }));
      await eventually(() => run("curl -s --fail-with-body --noproxy '*' -T job.json 127.0.0.1:4646/v1/jobs"));
    }
    cluster.write('main.c', GETADDRINFO);
    await run('gcc -o glibc main.c; musl-gcc -static -o musl main.c');
    await eventually(async () => expect(await dig('@172.26.72.1 alias.service.consul')).toContain('192.0.2.99'));
    for (const { name, size } of SERVICES) {
      await eventually(async () => expect(await dig(`@172.26.72.1 ${name}.service.consul SRV`)).toHaveLength(size));
    }
  });

  afterAll(() => cluster.stop());

  describe.each(SERVERS)('of $title', ({ host, port, direct, dnsmasq, unbound }) => {
    beforeAll(async () => {
      start(
        'dnsmasq',
        '--no-daemon',
        '--conf-file=/dev/null',
        '--no-resolv',
        '--bind-interfaces',
        `--listen-address=${dnsmasq}`,
        `--server=/consul/nomad/${host}#${port}`,
      );
      const config = `server:
        interface: ${unbound}
        username: ""
        chroot: ""
        pidfile: ""
        use-syslog: no
        do-not-query-localhost: no
        domain-insecure: consul
        infra-cache-min-rtt: 3000
      stub-zone:
        name: consul
        stub-addr: ${host}@${port}
      forward-zone:
        name: .
        forward-addr: 127.0.0.1@5353\n`;
      start('unbound', '-d', '-c', cluster.write(`unbound-${port}.conf`, config));
      for (const server of [dnsmasq, unbound]) {
        await eventually(async () => expect(await dig(`@${server} consul NS`)).toEqual(['ns.consul.']));
      }
    });

    test('musl finds at least the instances that fit 512 bytes', async () => {
      for (const { name, family, size, addresses } of SERVICES) {
        const found = await lookUp('musl', direct, name, family);
        expect(found.length).toBeGreaterThanOrEqual(Math.min(size, family === 4 ? 29 : 16));
        expect(addresses).toEqual(expect.arrayContaining([...found]));
      }
    });

    describe.each([
      ['directly', direct],
      ['through dnsmasq', dnsmasq],
      ['through Unbound', unbound],
    ])('%s', (_, server) => {
      test.each(['', 'edns0', 'use-vc'])('glibc with the options "%s" finds all instances', async (options) => {
        for (const { name, family, addresses } of SERVICES) {
          expect(await lookUp('glibc', server, name, family, options)).toEqual(addresses);
        }
      });

      test.each(['+noedns', '+edns', '+tcp'])('dig %s finds all SRV records', async (option) => {
        const found = await dig(
          `@${server} ${option} ${SERVICES.map(({ name }) => `_${name}._tcp.dc1.consul SRV`).join(' ')}`,
        );
        expect(new Set(found).size).toBe(SERVICES.reduce((sum, { size }) => sum + size, 0));
      });

      test.each(['glibc', 'musl'])('%s resolves a service with a host name', async (library) => {
        expect(await lookUp(library, server, 'alias', 4)).toEqual(['192.0.2.99']);
      });
    });

    test.each([
      ['udp', 8_192, 30],
      ['udp', 65_507, 500],
      ['tcp', 65_507, 500],
    ])('HAProxy over %s with %i bytes keeps up to %i instances', async (protocol, bytes, max) => {
      const services = SERVICES.filter(({ size }) => size <= max);
      const socket = `${directory}/${port}-${protocol}-${bytes}`;
      const backends = services.map(
        ({ name, size, family }) => `backend ${name}
        server-template s ${size} _${name}._tcp.service.consul resolvers steppe resolve-prefer ipv${family} init-addr none`,
      );
      const config = `global
        maxconn 100
        nbthread 1
        stats socket ${socket}
      frontend unused
        bind ${socket}.in
      resolvers steppe
        nameserver agent ${protocol}@${host}:${port}
        accepted_payload_size ${bytes}
      ${backends.join('\n')}\n`;
      const haproxy = start('haproxy', '-db', '-f', cluster.write('haproxy.cfg', config));
      const show = (subject: string): Promise<string> => text(connect(socket).end(`show ${subject}\n`));
      await eventually(async () => {
        expect(Number(/valid: +(\d+)/.exec(await show('resolvers'))?.[1])).toBeGreaterThanOrEqual(2 * services.length);
        for (const { name, addresses } of services) {
          const rows = (await show(`servers state ${name}`)).split('\n').map((line) => line.split(' '));
          // The columns are the address and the state, in which 2 is "running".
          expect(rows.flatMap((row) => (row[5] === '2' ? row.slice(4, 5) : [])).toSorted()).toEqual(addresses);
        }
      }).finally(() => haproxy.kill('SIGKILL'));
      expect(haproxy.output).not.toContain('entry removed');
    });
  });

  test('a wildcard replies from the address that was asked, also from one that is added later', async () => {
    await run('ip address add 10.0.0.6/32 dev lo');
    for (const address of ['10.0.0.5', '10.0.0.6']) {
      await eventually(async () => expect(await dig(`-b 127.0.0.1 @${address} -p 8600 ns.consul`)).toEqual([address]));
    }
  });

  test('with a_record_limit, musl resolves large services through dnsmasq and Unbound', async () => {
    const agent = cluster.agent('one');
    await agent.stop('SIGKILL');
    await agent.start({ config: 'dns { a_record_limit = 8 }', runner: [...runner, process.execPath] });
    for (const server of SERVERS.flatMap(({ dnsmasq, unbound }) => [dnsmasq, unbound])) {
      for (const { name, family, size } of SERVICES) {
        await eventually(async () =>
          expect(await lookUp('musl', server, name, family)).toHaveLength(Math.min(size, 8)),
        );
      }
      await eventually(async () => expect(await dig(`@${server} v4-30.service.consul SRV`)).toHaveLength(30));
    }
  });
});
