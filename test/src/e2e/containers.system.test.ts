import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { DRIVER_CONFORMANCE } from '@steppe/client/testing';
import { dockerDriver } from '@steppe/containers/internal';
import { silentLogger, SystemClock } from '@steppe/runtime';
import { createTempDirectory, eventually, ownLoopbackHost, type ContainerEngine } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { fetchForwardedPage } from '../daily/forwarded-page.js';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { steppePath } from '../kit/programs.js';
import { getJson, request } from '../kit/requests.js';
import { describeEngines, relay } from './containers-engines.js';

interface Alloc {
  readonly ID: string;
  readonly ClientStatus: string;
  readonly AllocatedResources?: {
    readonly Shared: { readonly Ports: readonly { readonly Value: number; readonly HostIP: string }[] };
  };
  readonly TaskStates: Readonly<
    Record<string, { readonly State: string; readonly Events: readonly { readonly DisplayMessage: string }[] }>
  >;
}

function suite(engine: ContainerEngine, cluster: Cluster): void {
  const { endpoint, enter, image, pauseImage, socket, userImage } = engine;
  const host = ownLoopbackHost();
  const settings = {
    name: 'one',
    host,
    seeds: [],
    region: 'one',
    server: 'bootstrap_expect = 1',
    config: `
      client {
        enabled = true
      }
      plugin "raw_exec" { config { enabled = true } }
      plugin "docker" { config { shared_images = ["*"] endpoint = "${endpoint}" infra_image = "${pauseImage}" gc { image = false } } }
      plugin "podman" { config { shared_images = ["*"] socket_path = "${socket}" } }`,
  };
  let agent: BuiltAgent;
  let closeRelay = (): void => undefined;

  /** The agent shares the network of its engine. */
  const startAgent = (): Promise<BuiltAgent> =>
    cluster.addServer({ ...settings, runner: [...enter, process.execPath] }).start();

  /** Fetches the page at the first port of an allocation. */
  function page({ AllocatedResources }: Alloc): string {
    const [port] = AllocatedResources?.Shared.Ports ?? [];
    const [program, ...args] = [...enter, 'busybox', 'wget', '-qO-', '-Yoff', `http://${port?.HostIP}:${port?.Value}/`];
    return spawnSync(program, args, { encoding: 'utf8', timeout: 60_000 }).stdout;
  }

  const forwarded = ({ ID }: Alloc, label = 'http'): Promise<string> =>
    fetchForwardedPage(enter, `-address=${agent.url}`, ID, label);
  const ask = <T>(path: string): Promise<T> => getJson<T>(`${agent.url}${path}`);
  const logs = async (id: string, type = 'stdout'): Promise<string> =>
    (await request(`${agent.url}/v1/client/fs/logs/${id}?task=main&type=${type}&plain=true`)).text;
  const events = ({ TaskStates }: Alloc): readonly string[] =>
    TaskStates['main']?.Events.map(({ DisplayMessage }) => DisplayMessage) ?? [];

  /** Registers a job with one task and returns its allocation once it has the status. */
  async function run(
    name: string,
    Config: object,
    { status = 'running', group = {}, task = {}, driver = 'docker' } = {},
  ) {
    const Tasks = [
      { Name: 'main', Driver: driver, Config: { image, ...Config }, Resources: { CPU: 20, MemoryMB: 32 }, ...task },
    ];
    // Each task runs once, whatever happens to it.
    const once = { RestartPolicy: { Attempts: 0, Mode: 'fail' }, ReschedulePolicy: { Attempts: 0, Unlimited: false } };
    const Job = { ID: name, Type: 'batch', TaskGroups: [{ Name: 'g', ...once, Tasks, ...group }] };
    const reply = await request(`${agent.url}/v1/jobs`, { method: 'PUT', body: { Job } });
    expect([reply.status, reply.text]).toEqual([200, expect.not.stringContaining('that Steppe does not support yet')]);
    return allocOf(name, status);
  }

  const allocOf = (job: string, status: string): Promise<Alloc> =>
    eventually(async () => {
      const [stub] = await ask<Alloc[]>(`/v1/job/${job}/allocations`);
      const alloc = await ask<Alloc>(`/v1/allocation/${stub?.ID}`);
      if (alloc.ClientStatus !== status)
        throw new Error(`${job} is ${alloc.ClientStatus}: ${events(alloc).join('; ')}`);
      return alloc;
    });

  afterAll(() => closeRelay());
  beforeAll(async () => {
    closeRelay = (await relay(engine, { host, port: 4_646 }, { host, port: 4_646 })).close;
    agent = await startAgent();
    await eventually(async () => {
      const [node] = await ask<{ Status: string; Drivers: Record<string, { Healthy: boolean }> }[]>('/v1/nodes');
      expect([node?.Status, node?.Drivers['docker']?.Healthy]).toEqual(['ready', true]);
    });
  });

  test('a program writes to its logs and ends with its exit code', async () => {
    const alloc = await run(
      'ends',
      { command: 'sh', args: ['-c', 'echo out; echo err >&2; exit 3'] },
      { status: 'failed' },
    );
    expect(events(alloc)).toContain('Exit Code: 3, Exit Message: "Docker container exited with non-zero exit code: 3"');
    expect([await logs(alloc.ID), await logs(alloc.ID, 'stderr')]).toEqual(['out\n', 'err\n']);
  });

  test('commands run in the container, with its files and with a terminal', async () => {
    const script = 'echo inside > /tmp/file; exec sleep 600';
    const task = { Env: { GREETING: 'hello' }, KillTimeout: 1e9 };
    const alloc = await run('shell', { command: 'sh', args: ['-c', script] }, { task });
    const exec = [process.execPath, steppePath, 'exec', `-address=${agent.url}`, alloc.ID, 'sh'];
    const [program = '', ...args] = exec;
    const plain = spawnSync(program, args, { input: 'cat /tmp/file; echo $GREETING >&2; exit 7\n', encoding: 'utf8' });
    expect([plain.status, plain.stdout, plain.stderr]).toEqual([7, 'inside\n', 'hello\n']);
    const command = `stty cols 97 rows 21; ${exec.join(' ')}`;
    const input = 'stty size; exit 5\n';
    const terminal = spawnSync('script', ['-qec', command, '/dev/null'], { input, encoding: 'utf8' });
    expect(terminal.stdout).toMatch(/\b21 97\r?$/m);
    expect(terminal.status).toBe(5);
    await request(`${agent.url}/v1/job/shell`, { method: 'DELETE' });
    await allocOf('shell', 'complete');
  });

  test('a port of the group leads to the container, until the job is stopped', async () => {
    const script = 'mkdir /tmp/www; echo hello > /tmp/www/index.html; httpd -f -p 8080 -h /tmp/www';
    const group = { Networks: [{ DynamicPorts: [{ Label: 'http', To: 8_080 }] }] };
    const task = { KillTimeout: 1e9 };
    const config = { command: 'sh', args: ['-c', script], ports: ['http'] };
    const alloc = await run('web', config, { group, task });
    await eventually(() => expect(page(alloc)).toBe('hello\n'));
    expect(await forwarded(alloc)).toBe('hello\n');
    await request(`${agent.url}/v1/job/web`, { method: 'DELETE' });
    expect(events(await allocOf('web', 'complete'))).toContain('Task successfully killed');
  });

  test("port-forward reaches a container in the node's network, but not the agent whose port it lists", async () => {
    const script = 'mkdir /tmp/www; echo hello > /tmp/www/index.html; httpd -f -p $NOMAD_PORT_http -h /tmp/www';
    const group = {
      Networks: [{ DynamicPorts: [{ Label: 'http' }], ReservedPorts: [{ Label: 'api', Value: 4_646 }] }],
    };
    const config = { command: 'sh', args: ['-c', script], ports: ['http', 'api'], network_mode: 'host' };
    const alloc = await run('hosted', config, { group, task: { KillTimeout: 1e9 } });
    await eventually(async () => expect(await forwarded(alloc)).toBe('hello\n'));
    expect(await forwarded(alloc, 'api')).toContain('a process outside the allocation listens on 4646');
    await request(`${agent.url}/v1/job/hosted`, { method: 'DELETE' });
    await allocOf('hosted', 'complete');
  });

  test('tasks of a group with its own network reach each other, whatever their drivers are', async () => {
    const ask = 'until busybox wget -qO- http://127.0.0.1:8080/; do sleep 0.1; done; sleep 100';
    const serve = 'mkdir /tmp/www; echo hello > /tmp/www/index.html; exec httpd -f -p 8080 -h /tmp/www';
    const KillTimeout = 1e9;
    const Resources = { CPU: 20, MemoryMB: 32 };
    const Tasks = [
      { Name: 'main', Driver: 'raw_exec', Config: { command: '/bin/sh', args: ['-c', ask] }, KillTimeout, Resources },
      { Name: 'web', Driver: 'docker', Config: { image, command: 'sh', args: ['-c', serve] }, KillTimeout, Resources },
    ];
    const Networks = [{ Mode: 'bridge', DynamicPorts: [{ Label: 'http', To: 8_080 }] }];
    const alloc = await run('group', {}, { group: { Networks, Tasks } });
    await eventually(async () => expect(await logs(alloc.ID)).toBe('hello\n'));
    expect(page(alloc)).toBe('hello\n');
    expect(await forwarded(alloc)).toBe('hello\n');
    await request(`${agent.url}/v1/job/group`, { method: 'DELETE' });
    await allocOf('group', 'complete');
    await eventually(async () => expect(await engine.run('ps', '-aq')).toBe(''));
  });

  test('a container resolves the hostname of its group', async () => {
    const group = { Networks: [{ Mode: 'bridge', Hostname: 'shop' }] };
    const alloc = await run('named', { command: 'sh', args: ['-c', 'cat /etc/hosts'] }, { status: 'complete', group });
    expect(await logs(alloc.ID)).toMatch(/^172\.26\.\d+\.\d+\s+shop$/m);
    await eventually(async () => expect(await engine.run('ps', '-aq')).toBe(''));
  });

  test('services and checks find a container in every address mode', async () => {
    const serve = (port: number) => ({ image, command: 'httpd', args: ['-f', '-p', `${port}`] });
    const service = (AddressMode: string, Name = AddressMode, PortLabel = 'http') => ({
      Name,
      Provider: 'nomad',
      PortLabel,
      AddressMode,
      Checks: [{ Name, Type: 'tcp', AddressMode, Interval: 1e9, Timeout: 5e9 }],
    });
    const Resources = { CPU: 20, MemoryMB: 32 };
    const task = (Name: string, Config: object, rest: object) => ({
      Name,
      Driver: 'docker',
      Config,
      Resources,
      KillTimeout: 1e9,
      ...rest,
    });
    const Tasks = [
      task('main', serve(8_080), { Services: [service('driver', 'in-group')] }),
      task(
        'mapped',
        { ...serve(81), port_map: [{ old: 81 }] },
        {
          Resources: { ...Resources, Networks: [{ DynamicPorts: [{ Label: 'old' }] }] },
          Services: [service('driver', 'mapped', 'old')],
        },
      ),
      task(
        'on-node',
        { network_mode: 'host', image, command: 'sleep', args: ['600'] },
        { Services: [{ ...service('driver', 'on-node', '9090'), Checks: [] }] },
      ),
    ];
    const Networks = [{ Mode: 'bridge', DynamicPorts: [{ Label: 'http', To: 8_080 }] }];
    const [inGroup, ...apart] = Tasks;
    const grouped = await run(
      'addresses',
      {},
      { group: { Networks, Tasks: [inGroup], Services: [service('alloc'), service('host')] } },
    );
    const alone = await run('own-networks', {}, { group: { Tasks: apart } });
    const [port] = grouped.AllocatedResources?.Shared.Ports ?? [];
    const inside = { Address: expect.stringMatching(/^172\.26\./), Port: 8_080 };
    const expected = {
      alloc: inside,
      'in-group': inside,
      host: { Address: port?.HostIP, Port: port?.Value },
      mapped: { Address: expect.not.stringContaining(port?.HostIP ?? ''), Port: 81 },
      'on-node': { Address: port?.HostIP, Port: 9_090 },
    };
    await eventually(async () => {
      for (const [name, instance] of Object.entries(expected))
        expect(await ask(`/v1/service/${name}`)).toMatchObject([instance]);
      const results = await Promise.all(
        [grouped, alone].map(({ ID }) => ask<object>(`/v1/client/allocation/${ID}/checks`)),
      );
      expect(results.flatMap(Object.values)).toMatchObject(Array.from({ length: 4 }, () => ({ Status: 'success' })));
    });
    for (const job of ['addresses', 'own-networks']) await request(`${agent.url}/v1/job/${job}`, { method: 'DELETE' });
    for (const job of ['addresses', 'own-networks']) await allocOf(job, 'complete');
  });

  test('a template that is mounted as a single file gets its new content, and name servers are interpolated', async () => {
    const set = (text: string) =>
      request(`${agent.url}/v1/var/nomad/jobs/mounted`, { method: 'PUT', body: { Items: { text } } });
    await set('the first');
    const EmbeddedTmpl = '{{ with nomadVar "nomad/jobs/mounted" }}{{ .text }}{{ end }}\n';
    const Templates = [{ EmbeddedTmpl, DestPath: 'local/conf', ChangeMode: 'noop', Wait: { Min: 1e6, Max: 1e9 } }];
    const script = 'grep search /etc/resolv.conf; cat /conf; until [ "$(cat /conf)" = next ]; do sleep 0.1; done';
    const group = { Networks: [{ DNS: { Searches: ['${NOMAD_TASK_NAME}.${node.datacenter}'] } }] };
    const config = { command: 'sh', args: ['-c', script], volumes: ['local/conf:/conf:ro'] };
    const { ID } = await run('mounted', config, { group, task: { Templates } });
    await eventually(async () => expect(await logs(ID)).toBe('search main.dc1\nthe first\n'));
    await set('next');
    await allocOf('mounted', 'complete');
  });

  test('images that run as any user can write to the directories of the task', async () => {
    const script =
      'id -u; touch /local/a /alloc/data/b /secrets/c && echo written; touch /alloc/logs/d || echo refused';
    const config = { image: userImage, command: 'sh', args: ['-c', script] };
    const alloc = await run('user', config, { status: 'complete' });
    expect(await logs(alloc.ID)).toBe('1000\nwritten\nrefused\n');
  });

  test('a container mounts shared files beside another task, but nothing behind a link that this task makes', async () => {
    const beside = (name: string, script: string, Config: object, status: string) => {
      const task = (Name: string, config: object) => ({
        Name,
        Driver: 'docker',
        Config: { image, command: 'sh', ...config },
        Resources: { CPU: 20, MemoryMB: 32 },
      });
      const first = { ...task('first', { args: ['-c', script] }), Lifecycle: { Hook: 'prestart' } };
      return run(name, {}, { status, group: { Tasks: [first, task('main', Config)] } });
    };
    const script =
      'cat /mounted/file; grep -c "/secrets tmpfs" /proc/mounts; touch /alloc/logs/x 2>/dev/null || echo kept';
    const reading = { args: ['-c', script], volumes: ['../alloc/data/site:/mounted'] };
    const shared = await beside(
      'shared',
      'mkdir /alloc/data/site; echo hello >/alloc/data/site/file',
      reading,
      'complete',
    );
    expect(await logs(shared.ID)).toBe('hello\n1\nkept\n');
    const linked = await beside('linked', 'ln -s /etc /alloc/data/site', reading, 'failed');
    expect(events(linked)).toContainEqual(expect.stringContaining('volumes are not enabled'));
  });

  test('the driver podman runs on the same engine', async () => {
    const config = { command: 'sh', args: ['-c', 'echo $NOMAD_TASK_DIR; df /scratch | tail -1'], tmpfs: ['/scratch'] };
    const alloc = await run('pod', config, { status: 'complete', driver: 'podman' });
    expect(await logs(alloc.ID)).toMatch(/^\/local\ntmpfs/);
  });

  /** Runs a task that counts to `lines`, and interrupts something after the first of them. */
  async function interrupted(job: string, lines: number, interrupt: () => Promise<void>): Promise<void> {
    const script = `i=0; while [ $i -lt ${lines} ]; do i=$((i+1)); echo line $i; sleep 0.02; done; exit 7`;
    const { ID } = await run(job, { command: 'sh', args: ['-c', script] });
    await eventually(async () => expect(await logs(ID)).toContain('line 20\n'));
    await interrupt();
    const alloc = await allocOf(job, 'failed');
    expect(events(alloc).filter((text) => text === 'Task started by client')).toHaveLength(1);
    expect(events(alloc)).toContain('Exit Code: 7, Exit Message: "Docker container exited with non-zero exit code: 7"');
    expect(await logs(ID)).toBe(Array.from({ length: lines }, (_, i) => `line ${i + 1}\n`).join(''));
  }

  test('a container outlives its agent, and no line of its output is lost or repeated', () =>
    interrupted('agent-killed', 200, async () => {
      await agent.stop('SIGKILL');
      agent = await startAgent();
    }));

  test('a container outlives its engine, and no line of its output is lost or repeated', () =>
    interrupted('engine-killed', 120, async () => {
      await engine.kill();
      await engine.serve();
    }));
}

/** Runs the conformance suite of drivers with a real engine. */
function conformance({ endpoint, directory, image }: ContainerEngine): void {
  const settings = { config: { endpoint, gc: { image: false }, shared_images: ['*'] }, environment: {} };
  const shell = (script: string) => ({ image, command: 'sh', args: ['-c', script] });
  test.each(DRIVER_CONFORMANCE)('$title', ({ run }) =>
    run({
      create: () => dockerDriver(settings, { clock: new SystemClock(), logger: silentLogger }),
      folder: createTempDirectory(directory),
      tasks: {
        waiting: shell('trap exit TERM; while true; do sleep 0.1; done'),
        ending: shell('true'),
        invalid: { image, colour: 'red' },
        failing: shell('echo hello; exit 3'),
      },
      isDurable: true,
    }),
  );
}

await describeEngines('containers', [{ kind: 'podman' }, { kind: 'docker' }], (engine) => {
  const cluster = new Cluster();
  describe('in jobs', () => suite(engine, cluster));
  describe('of the docker driver', () => conformance(engine));

  afterAll(async () => {
    await cluster.stop();
    const left = await engine.run('ps', '-a', '--format', '{{.Names}}: {{.Status}}');
    await engine.stop();
    expect(left).toBe('');
  });
});
