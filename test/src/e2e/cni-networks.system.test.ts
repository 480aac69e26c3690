import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { isAlive } from '@steppe/runtime/internal';
import { eventually, ownLoopbackHost, skipUnless, type ContainerEngine } from '@steppe/testing';
import { execFile } from 'node:child_process';
import { chmodSync, existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Cluster } from '../kit/cluster.js';
import { describeEngines, relay, type EngineKind } from './containers-engines.js';

const PLUGINS = '/usr/lib/cni';
const ADDRESS = '198.51.100.77';
const withPlugins = skipUnless(test, existsSync(join(PLUGINS, 'host-local')), 'host-local is not installed');

/** Serves its `resolv.conf` and its address. */
const serve = (port: number): string =>
  `cd $NOMAD_TASK_DIR; { cat /etc/resolv.conf; echo $NOMAD_ALLOC_ADDR_http; } >index.html; exec busybox httpd -f -p ${port}`;

const task = (Driver: string, port: number, config = {}): object => ({
  Name: Driver,
  Driver,
  KillSignal: 'SIGKILL',
  Config: { command: '/bin/sh', args: ['-c', serve(port)], ...config },
  Resources: { CPU: 10, MemoryMB: 32 },
});

/** The agent runs in the engine's namespace, so that the machine keeps its interfaces and rules. */
function suite(engine: ContainerEngine, kind: EngineKind): void {
  const cluster = new Cluster();
  const host = ownLoopbackHost();
  const dataDir = join(cluster.directory, 'leases');
  const agent = cluster.add({
    host,
    runner: [...engine.enter, process.execPath],
    config: `
      server { enabled = true bootstrap_expect = 1 }
      client {
        enabled = true
        network_interface = "lo"
        cni_path = "${PLUGINS}:${cluster.directory}/bin"
        cni_config_dir = "${cluster.directory}/networks"
      }
      plugin "raw_exec" { config { enabled = true } }
      plugin "docker" {
        config { shared_images = ["*"] endpoint = "${engine.endpoint}" infra_image = "${engine.pauseImage}" gc { image = false } }
      }`,
  });

  async function onNode(script: string): Promise<string> {
    const [program, ...args] = [...engine.enter, 'sh', '-ec', `PATH=$PATH:/usr/sbin; ${script}`];
    return (await promisify(execFile)(program, args)).stdout;
  }
  async function call(method: string, path: string, body = {}): Promise<void> {
    expect((await fetch(`${agent.url}/v1/${path}`, { method, body: JSON.stringify(body) })).status).toBe(200);
  }
  const page = (target: string): Promise<string> =>
    eventually(() => onNode(`curl -sf -m 2 --noproxy '*' http://${target}/`));
  const leases = (): readonly string[] => readdirSync(join(dataDir, 'lab')).filter((name) => name.startsWith('198.'));
  const allocIds = async (job: string): Promise<readonly string[]> =>
    (await agent.json<{ ID: string }[]>(`/v1/job/${job}/allocations`)).map(({ ID }) => ID);

  async function offerNetwork(...more: readonly object[]): Promise<string> {
    const ipam = { type: 'host-local', dataDir, ranges: [[{ subnet: '198.51.100.0/24' }]] };
    const plugins = [
      {
        type: 'bridge',
        bridge: 'lab0',
        isDefaultGateway: true,
        ipMasq: true,
        ipam,
        dns: { nameservers: ['198.51.100.53'] },
      },
      { type: 'portmap', capabilities: { portMappings: true } },
      ...more,
    ];
    const file = cluster.write('networks/10.conflist', JSON.stringify({ cniVersion: '1.0.0', name: 'lab', plugins }));
    await call('PUT', 'agent/reload');
    return file;
  }

  function run(ID: string, ...Tasks: readonly object[]): Promise<void> {
    const group = {
      Name: 'g',
      Tasks,
      Meta: { ip: ADDRESS },
      RestartPolicy: { Attempts: 10, Interval: 600e9, Delay: 1e8, Mode: 'fail' },
      Networks: [
        {
          Mode: 'cni/lab',
          ReservedPorts: [{ Label: 'http', Value: 5_000, To: 8_080 }],
          CNI: { Args: { IP: '${NOMAD_META_ip}' } },
        },
      ],
      Services: [{ Name: ID, Provider: 'nomad', PortLabel: 'http', AddressMode: 'alloc' }],
    };
    return call('PUT', 'jobs', { Job: { ID, TaskGroups: [group] } });
  }

  async function stopAndExpectRelease(job: string): Promise<void> {
    const ids = await allocIds(job);
    await call('DELETE', `job/${job}`);
    await eventually(async () => {
      expect(leases()).toEqual([]);
      const left = await onNode('iptables -t nat -S; ip netns list');
      for (const trace of [ADDRESS, ...ids]) expect(left).not.toContain(trace);
      expect(await onNode('ip -o link show master lab0')).toBe('');
    });
  }

  beforeAll(async () => {
    cluster.onStop((await relay(engine, { host, port: 4_646 }, { host, port: 4_646 })).close);
    await cluster.start();
    await agent.waitForNodes(1);
  });
  afterAll(async () => {
    await cluster.stop();
    await engine.stop();
  });

  withPlugins('a group joins a CNI network, keeps its address in a new pause container, and releases it', async () => {
    await run('web', task('docker', 8_080, { image: engine.image }), task('exec', 8_081));
    await eventually(async () => {
      expect(JSON.stringify(await agent.json('/v1/job/web/evaluations'))).toContain('missing network');
    });
    const file = await offerNetwork();
    const expectPages = async (): Promise<void> => {
      for (const target of ['198.51.100.1:5000', `${ADDRESS}:8081`]) {
        expect((await page(target)).split('\n')).toEqual(
          expect.arrayContaining(['nameserver 198.51.100.53', `${ADDRESS}:8080`]),
        );
      }
    };
    await expectPages();
    expect(await agent.json('/v1/service/web')).toMatchObject([{ Address: ADDRESS, Port: 8_080 }]);

    const [id = ''] = await allocIds('web');
    await agent.stop('SIGKILL');
    await engine.run('kill', `nomad_init_${id}`);
    await agent.start();
    await eventually(async () => {
      const restarted = { State: 'running', Restarts: 1 };
      expect(await agent.json(`/v1/allocation/${id}`)).toMatchObject({
        TaskStates: { docker: restarted, exec: restarted },
        NetworkStatus: { InterfaceName: 'eth0', Address: ADDRESS, DNS: { Servers: ['198.51.100.53'] } },
      });
    });
    await expectPages();
    rmSync(file);
    await stopAndExpectRelease('web');
  });

  // This one needs no engine.
  if (kind !== 'docker') return;
  withPlugins('a fixed address survives a kill of the agent during ADD, and an update', async () => {
    const script =
      '#!/bin/sh\ncat >/dev/null\n[ -e pid ] || [ "$CNI_COMMAND" != ADD ] || { echo $$ >pid; sleep 1000; }';
    chmodSync(cluster.write('bin/slow', script), 0o755);
    await offerNetwork({ type: 'slow' });
    await run('plain', task('raw_exec', 8_080));
    await eventually(() => expect(readFileSync(join(cluster.directory, 'bin/pid'), 'utf8')).not.toBe(''));
    const pid = Number(readFileSync(join(cluster.directory, 'bin/pid'), 'utf8'));
    await offerNetwork();
    await agent.stop('SIGKILL');
    expect([leases(), isAlive(pid)]).toEqual([[ADDRESS], true]);
    await agent.start();
    expect(await page('198.51.100.1:5000')).toContain(ADDRESS);
    expect(isAlive(pid)).toBe(false);

    await run('plain', task('raw_exec', 8_081));
    await page(`${ADDRESS}:8081`);
    expect(await allocIds('plain')).toHaveLength(2);
    await stopAndExpectRelease('plain');
  });
}

await describeEngines('CNI networks', [{ kind: 'podman' }, { kind: 'docker' }], suite);
