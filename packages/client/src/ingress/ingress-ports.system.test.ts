import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { ALLOCATED_RESOURCES_WIRE, NETWORK_WIRE } from '@steppe/domain/internal';
import { noMetrics, SystemClock, SystemRandom } from '@steppe/runtime';
import { createTempDirectory, eventually, RecordingLogger, skipUnless } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { TaskCgroups } from '../cgroups/task-cgroups.js';
import { ExecDriver } from '../drivers/exec/exec-driver.js';
import { execOptions } from '../drivers/exec/exec-options.js';
import { RawExecDriver } from '../drivers/raw-exec-driver.js';
import { ClientRuntimeImpl } from '../runtime/client-runtime-impl.js';
import { exampleAlloc, exampleTask } from '../testing/example-alloc.js';
import { FakeAllocLink } from '../testing/fake-alloc-link.js';
import { FakeServerLink } from '../testing/fake-server-link.js';
import { loadBindFilter, readCgroupId } from './bind-filter-loader.js';
import { reserveSourcePorts } from './source-ports.js';

const [STATIC, DYNAMIC] = [479, 21_479];
const INGRESS = 'steppe-ingress';
const clock = new SystemClock();
const program = fileURLToPath(new URL('../../dist/drivers/supervisor/task-supervisor.js', import.meta.url));
const cgroups = new TaskCgroups({}, { logger: new RecordingLogger() });
const exec = new ExecDriver(execOptions({}), { clock, cgroups, program });
const NODE = {
  datacenter: 'dc1',
  name: 'n1',
  nodeClass: '',
  nodePool: 'default',
  meta: {},
  reserved: { cpuShares: 0, memoryMb: 0, diskMb: 0, ports: '' },
  minDynamicPort: 20_000,
  maxDynamicPort: 32_000,
  httpAddress: '10.0.0.1:4646',
  tlsEnabled: false,
};

/** Succeeds if it gets the port in IPv4 or IPv6, with `SO_REUSEADDR` and `SO_REUSEPORT`. */
const bind = (port: number): string =>
  `grep { socket(S, $_, 1, 0) and setsockopt(S, 1, 2, 1) and setsockopt(S, 1, 15, 1) and bind S, pack 'S n x24', $_, ${port} } 10, 2`;

function canBind(port: number, ...prefix: readonly string[]): boolean {
  const [command, ...args] = [...prefix, 'perl', '-e', `print 0 + ${bind(port)}`];
  return execFileSync(command, args, { encoding: 'utf8' }) !== '0';
}

const canFilter = await loadBindFilter('test', { ports: [], passes: [] }).then(
  async () => (await exec.fingerprint()).detected,
  () => false,
);

skipUnless(
  describe,
  canFilter,
  'needs root, perl and Linux 5.14',
)('the ports of the ingress', () => {
  let directory: string;
  let servers: FakeAllocLink;
  let logger: RecordingLogger;
  let client: ClientRuntimeImpl;

  async function startAgent(): Promise<void> {
    const folders = { stateFolder: join(directory, 'state'), allocFolder: join(directory, 'alloc') };
    const drivers = [exec, new RawExecDriver({ enabled: true }, { clock, program })];
    const tools = { clock, logger, random: new SystemRandom(), metrics: noMetrics };
    const links = { link: new FakeServerLink({ clock }), allocLink: servers, resolve: async (host: string) => host };
    client = new ClientRuntimeImpl(
      { node: NODE, seeds: () => ['10.0.0.1:4647'], ...folders },
      { ...tools, ...links, drivers, fingerprinters: [] },
    );
    await client.start({ signal: new AbortController().signal });
  }

  /** Places a task that binds a port as soon as it can, and never listens. */
  function place(jobId: string, port: number, driver = 'exec') {
    const script = `select undef, undef, undef, 0.01 until ${bind(port)}; $| = 1; print "bound\\n"; sleep`;
    const ports = jobId === INGRESS ? [STATIC, DYNAMIC].map((Value) => ({ Label: `p${Value}`, Value })) : [];
    const assigned = exampleAlloc({
      id: randomUUID(),
      tasks: [exampleTask('main', { driver, config: { command: '/usr/bin/perl', args: ['-e', script] } })],
      group: {
        networks: [NETWORK_WIRE.decode({ ReservedPorts: ports.slice(0, 1) }, '')],
        restartPolicy: { attempts: 9, intervalMs: 600_000, delayMs: 1, mode: 'fail', renderTemplates: false },
      },
      job: { id: jobId, namespace: jobId },
      allocation: {
        jobId,
        namespace: jobId,
        allocatedResources: ALLOCATED_RESOURCES_WIRE.decode({ Shared: { Ports: ports } }, ''),
      },
    });
    const { id } = assigned.allocation;
    servers.put(assigned);
    const state = () => client.allocations().find(({ allocation }) => allocation.id === id)?.taskStates['main'];
    const binds = () => readFileSync(join(directory, 'alloc', id, 'alloc/logs/main.stdout.0'), 'utf8').length / 6;
    const stop = async (): Promise<void> => {
      servers.put({ ...assigned, allocation: { ...assigned.allocation, desiredStatus: 'stop' } });
      await eventually(() => expect(state()?.state).toBe('dead'));
    };
    return { id, state, binds, stop, bound: (times = 1) => eventually(() => expect(binds()).toBe(times)) };
  }

  beforeEach(async () => {
    [directory, servers, logger] = [createTempDirectory(), new FakeAllocLink({ clock }), new RecordingLogger()];
    await startAgent();
  });

  afterEach(async () => {
    await client.collectAll();
    await client.stop();
    await loadBindFilter(client.nodeId, { ports: [], passes: [] });
  });

  test('no other task has them, from the first start of the ingress until the servers take it away', async () => {
    const rival = place('rival', STATIC);
    await rival.bound();
    servers.hasIngress = true;
    const ingress = place(INGRESS, STATIC);
    await ingress.bound();
    await eventually(() => expect(rival.state()).toMatchObject({ state: 'running', restarts: 1 }));
    expect([canBind(DYNAMIC), canBind(STATIC + 1), canBind(STATIC, 'unshare', '--net')]).toEqual([false, true, true]);

    await client.signal(ingress.id, { task: 'main', signal: 'SIGKILL' });
    await ingress.bound(2);
    await ingress.stop();
    await client.collectAll();
    await client.stop();
    expect([canBind(STATIC), canBind(DYNAMIC), rival.binds()]).toEqual([false, true, 1]);

    await startAgent();
    await rival.stop();
    await client.stop();
    // A drained node may get an earlier release.
    expect(canBind(STATIC)).toBe(true);
    // So the filter is missing, as after a reboot.
    await startAgent();
    expect(canBind(STATIC)).toBe(false);

    servers.hasIngress = false;
    const heir = place('heir', STATIC);
    await heir.bound();
    await heir.stop();
  });

  test('an ingress whose driver cannot pass the filter gets them, with a warning', async () => {
    const ingress = place(INGRESS, STATIC, 'raw_exec');
    await ingress.bound();
    await eventually(() => expect(JSON.stringify(logger.lines)).toContain('cannot set the group ID'));
    await ingress.stop();
  });

  test('a group ID passes only in its cgroups', async () => {
    const own = (await readCgroupId(process.pid)) ?? '1';
    const passes = [
      { gid: 7, cgroups: ['0', own] },
      { gid: 8, cgroups: ['0'] },
    ];
    await loadBindFilter(client.nodeId, { ports: [STATIC], passes });
    const passed = [7, 8, 9].filter((gid) => canBind(STATIC, 'setpriv', `--regid=${gid}`, '--keep-groups'));
    expect(passed).toEqual([7]);
  });

  test('they are withdrawn from the source ports, beside those of the operator', async () => {
    const file = '/proc/sys/net/ipv4/ip_local_reserved_ports';
    const before = readFileSync(file, 'utf8');
    writeFileSync(file, '40000-40002');
    const own = await reserveSourcePorts([STATIC, 40_001, 40_005], []);
    const during = readFileSync(file, 'utf8');
    await reserveSourcePorts([], own);
    const after = readFileSync(file, 'utf8');
    writeFileSync(file, before);
    expect([during, after]).toEqual(['40000-40002,40005\n', '40000-40002\n']);
  });
});
