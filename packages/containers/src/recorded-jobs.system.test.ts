import { afterEach, describe, expect, test } from '@jest/globals';
import type { RunningTask, TaskExit, TaskStart, AllocContext } from '@steppe/client';
import { TASK_RESOURCES_WIRE, type AllocatedPort } from '@steppe/domain';
import { SystemClock } from '@steppe/runtime';
import { createTempDirectory, RecordingLogger } from '@steppe/testing';
import { isSteppeError } from '@steppe/values';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { dockerDriver } from './docker-driver.js';
import { FakeEngine } from './testing/fake-engine.js';

/** A job of `test/recorded-jobs`. */
interface RecordedJob {
  readonly name: string;
  readonly agent: 'default' | 'wide';
  readonly job?: {
    readonly Networks?: readonly { readonly Hostname?: string; readonly DNS?: RecordedDns }[];
    readonly Volumes?: Readonly<Record<string, { readonly Source: string; readonly ReadOnly?: boolean }>>;
  };
  readonly tasks: readonly RecordedTask[];
  readonly ports?: readonly RecordedPort[];
  readonly network?: { readonly Address: string };
  readonly create: readonly { readonly call: string; readonly body: RecordedBody }[];
  readonly calls: readonly {
    readonly call: string;
    readonly status?: number;
    readonly answer?: unknown;
    readonly registryAuth?: unknown;
  }[];
  readonly events: Readonly<Record<string, readonly (readonly [type: string, text: string])[]>>;
}

interface RecordedDns {
  readonly Servers?: readonly string[];
  readonly Searches?: readonly string[];
  readonly Options?: readonly string[];
}

interface RecordedTask {
  readonly Name: string;
  readonly Config: Readonly<Record<string, unknown>>;
  readonly User?: string;
  readonly KillTimeout: number;
  readonly KillSignal?: string;
  readonly Resources: {
    readonly CPU?: number;
    readonly Cores?: number;
    readonly MemoryMB: number;
    readonly MemoryMaxMB?: number;
    readonly Networks?: unknown;
  };
  readonly VolumeMounts?: readonly {
    readonly Volume: string;
    readonly Destination: string;
    readonly ReadOnly?: boolean;
    readonly PropagationMode?: 'private' | 'host-to-task' | 'bidirectional';
  }[];
}

interface RecordedPort {
  readonly Label: string;
  readonly Value: number;
  readonly To?: number;
  readonly HostIP: string;
}

interface RecordedBody {
  readonly Env: readonly string[];
  readonly Labels: Readonly<Record<string, string>>;
  readonly HostConfig: Readonly<Record<string, unknown>>;
}

const ALLOC = '5e8a1f2c-0000-4000-8000-000000000001';
const DIRECTORY = createTempDirectory();
const REGISTRIES = { 'registry.example': 'fileuser:filepw', 'https://index.docker.io/v1/': 'hubuser:hubpw' };

const recorded = readFileSync(new URL('../test/recorded-jobs/docker.json', import.meta.url), 'utf8')
  .replaceAll('<data>', DIRECTORY)
  .replaceAll('<alloc>', ALLOC)
  .replaceAll('<alloc8>', ALLOC.slice(0, 8))
  .replaceAll('<host-volumes>', '/srv/volumes')
  .replaceAll('<default registry>', 'docker.io')
  .replaceAll('<image-id>', 'sha256:1a2b3c')
  .replaceAll('<container1>', 'container1')
  .replaceAll('<node>', 'n1')
  .replaceAll('<node-name>', 'node-1')
  .replaceAll('"image_pull_timeout":"3s"', '"image_pull_timeout":"50ms"');
const JOBS = JSON.parse(recorded) as readonly RecordedJob[];

const AS_NOMAD = { shared_images: ['*'], allow_foreign_namespaces: true, allow_unconfined: true };
const PLUGINS = {
  default: {},
  wide: {
    allow_privileged: true,
    volumes: [{ enabled: true, selinuxlabel: 'z' }],
    extra_labels: ['*'],
    pids_limit: 500,
    allow_caps: ['all'],
    allowed_modes: { pid: ['host'] },
    auth: { config: join(DIRECTORY, 'registries.json') },
    logging: { type: 'json-file', config: { 'max-size': '1m' } },
  },
};

const cleanUps: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).toReversed()) await cleanUp();
});

async function start(job: RecordedJob) {
  mkdirSync(join(DIRECTORY, 'alloc', ALLOC, 'alloc', 'logs'), { recursive: true });
  const auths = Object.entries(REGISTRIES).map(([name, pair]) => [
    name,
    { auth: Buffer.from(pair).toString('base64') },
  ]);
  writeFileSync(join(DIRECTORY, 'registries.json'), JSON.stringify({ auths: Object.fromEntries(auths) }));
  const engine = await new FakeEngine().start();
  for (const { call, status, answer } of job.calls) {
    const isFault = status === undefined ? call.startsWith('POST /images') : status >= 400;
    const isSequence = /^(?:POST \/images\/create|GET \/images|POST \/containers\/create)/.test(call);
    if (isFault || isSequence) engine.plan(call, { status, answer });
  }
  planRefusedPull(job, engine);
  const waited = job.calls.find(({ call }) => call.includes('/wait'))?.answer as { StatusCode: number } | undefined;
  engine.stopCode = waited?.StatusCode ?? 0;
  engine.oomKilled = job.name === '66-oom';
  const config = { ...AS_NOMAD, ...PLUGINS[job.agent], endpoint: engine.endpoint, gc: { image: false } };
  const logger = new RecordingLogger();
  const driver = dockerDriver({ config, environment: {} }, { clock: new SystemClock(), logger });
  await driver.fingerprint();
  cleanUps.push(
    () => rmSync(DIRECTORY, { recursive: true, force: true }),
    () => engine.stop(),
    () => driver.close(),
  );
  return { driver, engine, logger };
}

/** Some recordings only have the text of a refused pull. */
function planRefusedPull(job: RecordedJob, engine: FakeEngine): void {
  const [failure = ''] = textsOf(job, 'main', 'Driver Failure');
  const [, image, message] = /^Failed to pull `(.+)`: Error response from daemon: (.+)$/.exec(failure) ?? [];
  if (image === undefined || job.calls.some(({ call }) => call.startsWith('POST /images/create'))) return;
  const [name = '', tag] = image.split(':');
  engine.plan(`GET /images/${image}/json`, { status: 404 });
  engine.plan(`POST /images/create?fromImage=${encodeURIComponent(name)}&tag=${tag}`, {
    status: 404,
    answer: { message },
  });
}

/** The task as the client would pass it to the driver. */
function createTask(job: RecordedJob, task: RecordedTask, reports: string[]): TaskStart {
  const name = task.Name;
  const allocation = join(DIRECTORY, 'alloc', ALLOC);
  const taskDirectory = join(allocation, name);
  for (const directory of ['local', 'secrets']) mkdirSync(join(taskDirectory, directory), { recursive: true });
  if (task.Config['load'] !== undefined) writeFileSync(join(taskDirectory, 'local', 'img.tar'), 'archive');
  const body = job.create.find(({ call }) => call.includes(`${name}-`))?.body;
  const ports = (job.ports ?? []).map(
    ({ Label, Value, To = 0, HostIP }): AllocatedPort => ({ label: Label, value: Value, to: To, hostIp: HostIP }),
  );
  const env: Record<string, string> = Object.fromEntries(
    (body?.Env ?? []).map((variable) => [variable.replace(/=.*/s, ''), variable.replace(/^[^=]*=/, '')]),
  );
  if (env['NOMAD_CPU_CORES'] === ' ') delete env['NOMAD_CPU_CORES'];
  const isOld = task.Resources.Networks !== undefined;
  // The driver sets the mapped ports of old networks.
  if (isOld) for (const { label, value } of ports) env[`NOMAD_PORT_${label}`] = `${value}`;
  const text = JSON.stringify(task.Config).replace(/\$\{(\w+)\}/g, (all, key: string) => env[key] ?? all);
  const { CPU = 0, Cores = 0, MemoryMB, MemoryMaxMB = 0 } = task.Resources;
  const cpu = CPU || Number(env['NOMAD_CPU_LIMIT'] ?? 0);
  return {
    allocId: ALLOC,
    taskName: name,
    config: JSON.parse(text) as Record<string, unknown>,
    env,
    user: task.User ?? '',
    resources: { ...TASK_RESOURCES_WIRE.empty, cpu, cores: Cores, memoryMb: MemoryMB, memoryMaxMb: MemoryMaxMB },
    taskFolder: taskDirectory,
    logFolder: join(allocation, 'alloc', 'logs'),
    logs: { maxFiles: 2, maxFileSizeMb: 1, disabled: false },
    surroundings: surroundingsOf(job, task, { ports, isOld, allocation, taskFolder: taskDirectory }),
    report: (progress) => reports.push(progress),
  };
}

function surroundingsOf(
  job: RecordedJob,
  task: RecordedTask,
  place: {
    readonly ports: readonly AllocatedPort[];
    readonly isOld: boolean;
    readonly allocation: string;
    readonly taskFolder: string;
  },
): AllocContext {
  const { ports, isOld, allocation, taskFolder } = place;
  const [network] = job.job?.Networks ?? [];
  const dns = network?.DNS;
  return {
    folders: {
      allocation,
      shared: join(allocation, 'alloc'),
      local: join(taskFolder, 'local'),
      secrets: join(taskFolder, 'secrets'),
    },
    origin: {
      namespace: 'default',
      jobId: job.name,
      jobName: job.name,
      parentJobId: '',
      group: 'g',
      nodeId: 'n1',
      nodeName: 'node-1',
    },
    ports: isOld ? [] : ports,
    taskPorts: isOld ? ports : undefined,
    mounts: (task.VolumeMounts ?? []).map(({ Volume, Destination, ReadOnly, PropagationMode }) => {
      const volume = job.job?.Volumes?.[Volume];
      return {
        source: `/srv/volumes/${volume?.Source}`,
        target: Destination,
        readOnly: volume?.ReadOnly === true || ReadOnly === true,
        propagation: PropagationMode ?? 'private',
      };
    }),
    network:
      job.network === undefined
        ? undefined
        : { namespace: '', containerId: 'container1', address: job.network.Address, hostname: network?.Hostname ?? '' },
    dns:
      dns === undefined
        ? undefined
        : { servers: dns.Servers ?? [], searches: dns.Searches ?? [], options: dns.Options ?? [] },
    cores: task.Resources.Cores === undefined ? [] : [0],
    processors: { cpuShares: 4_000, totalCores: 2 },
  };
}

/** A request without values that mean the same as missing ones, and without differences that Steppe intends. */
function comparable(body: unknown, { Name, Resources }: RecordedTask, isAlone: boolean): unknown {
  // Each task has a hosts file of its own. That and its resolver file are out of its reach.
  const text = JSON.stringify(body)
    .replaceAll(`${ALLOC}/hosts`, `${ALLOC}/${Name}/hosts`)
    .replaceAll(`.steppe/tasks/${ALLOC}`, ALLOC)
    // The engine keeps more output by default.
    .replace('"max-size":"2m"', '"max-size":"25m"')
    // Processes are limited by default.
    .replace('"PidsLimit":-1', '"PidsLimit":4096')
    // Beside other tasks, the log directory is mounted only if the agent can pin it.
    .replace(/,"[^"]*:\/alloc\/logs:ro[^"]*"/, (bind) => (isAlone ? bind : ''));
  const { Env, Labels, HostConfig, ...rest } = JSON.parse(text) as RecordedBody;
  const { ConsoleSize: _size, CpusetCpus, ...others } = HostConfig;
  return pruned({
    ...rest,
    Env: Env.filter((variable) => variable !== 'NOMAD_CPU_CORES= '),
    Labels: { ...Labels, 'com.hashicorp.nomad.node_id': 'n1' },
    // Without reserved cores, a task may use those of this machine.
    HostConfig: { ...others, ...(Resources.Cores === undefined ? {} : { CpusetCpus }) },
  });
}

function pruned(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(pruned);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value)
    .map(([name, each]) => [name, pruned(each)] as const)
    .filter(([name, each]) => name === 'MemorySwappiness' || !isEmpty(each));
  return Object.fromEntries(entries);
}

const isEmpty = (value: unknown): boolean =>
  [undefined, null, '', false, 0].includes(value as string) ||
  (typeof value === 'object' && value !== null && Object.keys(value).length === 0);

const terminated = ({ exitCode, reason }: TaskExit): string =>
  `Exit Code: ${exitCode}${reason === '' ? '' : `, Exit Message: ${JSON.stringify(reason)}`}`;

/** Ends the task in the way in which it ended when it was recorded. */
async function end(
  job: RecordedJob,
  { KillSignal = '', KillTimeout }: RecordedTask,
  running: RunningTask,
  engine: FakeEngine,
) {
  const id = String(running.handle['containerId']);
  if (KillSignal !== '') engine.end(id, engine.stopCode);
  else if (job.calls.some(({ call, status }) => /\/stop\?t=[1-9]/.test(call) && status === 204)) {
    await running.stop({ signal: KillSignal, timeoutMs: KillTimeout / 1e6 });
    expect(engine.names).toContain(`POST /containers/${id}/stop?t=${KillTimeout / 1e9}`);
  } else engine.end(id, engine.stopCode);
  return running.exit;
}

const textsOf = (job: RecordedJob, task: string, type: string): readonly string[] =>
  (job.events[task] ?? []).filter(([each]) => each === type).map(([, text]) => text);

describe('jobs recorded with Nomad', () => {
  test.each(JOBS.map((job) => [job.name, job] as const))('%s', async (_name, job) => {
    const { driver, engine } = await start(job);
    for (const [at, task] of job.tasks.entries()) {
      const reports: string[] = [];
      const failures = [...textsOf(job, task.Name, 'Failed Validation'), ...textsOf(job, task.Name, 'Driver Failure')];
      const started = await driver.start(createTask(job, task, reports)).catch((error: unknown) => error as Error);
      const expected = job.create.filter(({ call }) => call.includes(`${task.Name}-`)).slice(0, 1);
      const created = engine.calls.filter(({ call }) => call === `POST ${expected[0]?.call}`);
      expect(created.slice(0, 1).map(({ body }) => comparable(body, task, job.tasks.length === 1))).toEqual(
        expected.map(({ body }) => comparable(body, task, job.tasks.length === 1)),
      );
      // Nomad ignores such settings without an event.
      const progress = reports.filter((report) => !/ has no effect; |: ignoring /.test(report));
      expect(progress).toEqual(textsOf(job, task.Name, 'Driver').slice(0, 1));
      if (started instanceof Error) {
        expect(sorted(started.message)).toEqual(sorted(failures[0] ?? 'no failure'));
      } else {
        expect(failures).toEqual([]);
        const exit = await end(job, task, started, engine);
        expect(terminated(exit)).toBe(textsOf(job, task.Name, 'Terminated')[0]);
        expect(engine.names).toContain(`DELETE /containers/container${at + 1}?force=1&v=1`);
      }
    }
    for (const { call, registryAuth } of job.calls) {
      if (!call.startsWith('POST /images/create')) continue;
      const pull = engine.calls.find((each) => each.call === call);
      const header = String(pull?.headers['x-registry-auth'] ?? '');
      const sent = header === '' ? undefined : (JSON.parse(Buffer.from(header, 'base64url').toString()) as unknown);
      expect([call, sent]).toEqual([pull?.call, registryAuth]);
    }
  });

  test('only some failures are worth another attempt', async () => {
    const retried: string[] = [];
    for (const job of JOBS.filter(
      ({ events }) => textsOf({ events } as RecordedJob, 'main', 'Driver Failure').length > 0,
    )) {
      const { driver } = await start(job);
      const [task] = job.tasks;
      if (task === undefined) continue;
      const error = await driver.start(createTask(job, task, [])).then(
        () => undefined,
        (failure: unknown) => failure,
      );
      if (!isSteppeError(error, 'DRIVER_START_REFUSED')) retried.push(job.name);
    }
    expect(retried).toEqual([
      '53-pull-digest',
      '54-pull-not-found',
      '55-pull-error-in-stream',
      '56-pull-timeout',
      '67-force-pull-hidden-error',
    ]);
  });
});

/** Nomad reports several problems in any order. */
const sorted = (text: string): readonly string[] => text.split('\n').toSorted();
