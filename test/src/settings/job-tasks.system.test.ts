import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, MockServer, ownLoopbackHost, skipUnless } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { block, JobApi, taskBlock, type Alloc, type JobParts } from './job-api.js';

const canIsolate =
  process.getuid?.() === 0 && spawnSync('unshare', ['--mount', '--pid', '--fork', 'true']).status === 0;

const cluster = new Cluster();
const host = ownLoopbackHost();
const api = new JobApi(() => `http://${host}:4646`);
const volume = join(cluster.directory, 'volume');

const fixture = (name: string): Buffer =>
  readFileSync(new URL(`../../../packages/agent/test-fixtures/tls/${name}.pem`, import.meta.url));
/** Serves the header `X-Word` under a certificate that no node trusts. */
const files = await MockServer.start(({ headers }, response) => response.end(`${String(headers['x-word'])}\n`), {
  host,
  tls: { cert: fixture('stranger'), key: fixture('stranger-key') },
});

beforeAll(async () => {
  chmodSync(cluster.directory, 0o755);
  mkdirSync(volume);
  chmodSync(volume, 0o777);
  writeFileSync(join(volume, 'file'), 'of the node\n');
  if (canIsolate) spawnSync('mount', ['--bind', '--make-shared', volume, volume]);
  const config = `
    client {
      enabled = true
      network_interface = "lo"
      cpu_total_compute = 1000
      memory_total_mb = 4096
      gc_max_allocs = 1000
      gc_disk_usage_threshold = 100
      host_volume "shared" { path = "${volume}" }
    }
    plugin "raw_exec" { config { enabled = true } }`;
  await cluster.addServer({ name: 'one', host, config }).start();
  await eventually(async () => expect(await api.get('nodes')).toMatchObject([{ Status: 'ready' }]));
  await api.put('namespace/team', { Name: 'team' });
  await api.put('operator/scheduler/configuration', { MemoryOversubscriptionEnabled: true });
});
afterAll(async () => {
  for (const { ID } of await api.get<{ ID: string }[]>('jobs')) await api.stop(ID);
  await eventually(async () => {
    const allocs = await api.get<Alloc[]>('allocations?namespace=*');
    expect(allocs.filter(({ ClientStatus }) => ['pending', 'running'].includes(ClientStatus))).toEqual([]);
  });
  await api.put('client/gc');
  await cluster.stop();
  if (canIsolate) spawnSync('umount', [volume]);
});

const BATCH = 'type = "batch"';
const NO_RESCHEDULING = block('reschedule', 'attempts = 0', 'unlimited = false');
const smallDisk = (...lines: readonly string[]): string => block('ephemeral_disk', 'size = 101', ...lines);

/** Runs a batch job once. */
async function batch(parts: JobParts, status = 'complete'): Promise<Alloc> {
  const { job = '', group = '' } = parts;
  const id = await api.run({ ...parts, job: `${BATCH}\n${job}`, group: NO_RESCHEDULING + smallDisk() + group });
  return api.reached(id, status);
}

const STDOUT = 'alloc/logs/t.stdout.0';
const outputIs = (alloc: Alloc, expected: unknown, path = STDOUT): Promise<void> =>
  eventually(async () => expect(await api.file(alloc, path)).toEqual(expected));

const messages = ({ TaskStates }: Alloc, task = 't'): string =>
  (TaskStates?.[task]?.Events ?? []).map(({ DisplayMessage }) => DisplayMessage).join('\n');

/** Unix milliseconds of a task's events of one type. */
const timesOf = ({ TaskStates }: Alloc, type: string): readonly number[] =>
  (TaskStates?.['t']?.Events ?? []).filter(({ Type }) => Type === type).map(({ Time }) => Time / 1e6);

/** Runs a task whose check never passes, until its health is decided. */
async function judged(scope: string, type: string, ...lines: readonly string[]): Promise<Alloc> {
  const check = block(
    'check',
    'type = "script"',
    'command = "/bin/false"',
    'task = "t"',
    'interval = "5s"',
    'timeout = "5s"',
  );
  // Without a deployment, the rules of `migrate` apply.
  const group = [
    block('service', check),
    type === 'migrate' ? block('update', 'max_parallel = 0') : '',
    smallDisk(),
  ].join('');
  const rules = block(type, ...lines);
  const id = await api.run(scope === 'job' ? { job: rules, group } : { group: group + rules });
  return eventually(async () => {
    const alloc = await api.reached(id, 'running');
    expect(alloc.DeploymentStatus?.Healthy).toEqual(expect.any(Boolean));
    return alloc;
  });
}

// The slowest tests come first. Tests in a `describe` would not run at the same time as the others.
test.concurrent.each([
  ['update', 'job'],
  ['update', 'group'],
  ['migrate', 'job'],
  ['migrate', 'group'],
])('%s in a %s decides when an allocation is healthy', async (type, scope) => {
  const [patient, late] = await Promise.all([
    judged(scope, type, 'health_check = "task_states"', 'min_healthy_time = "12s"'),
    judged(scope, type, 'health_check = "checks"', 'min_healthy_time = "0s"', 'healthy_deadline = "1s"'),
  ]);
  expect([patient, late].map(({ DeploymentStatus }) => DeploymentStatus?.Healthy)).toEqual([true, false]);
  // The default is 10 s.
  const [startedMs = 0] = timesOf(patient, 'Started');
  expect(Date.parse(patient.DeploymentStatus?.Timestamp ?? '')).toBeGreaterThan(startedMs + 11_500);
});

test.concurrent('a task gets its command, names, metadata, environment and memory limit', async () => {
  const names = '$NOMAD_JOB_ID $NOMAD_JOB_NAME $NOMAD_META_a$NOMAD_META_b$NOMAD_META_c $WORD $NOMAD_MEMORY_MAX_LIMIT';
  await api.run({
    job: `${BATCH}\nid = "own-id"\nname = "own-name"\nmeta { a = "1" }`,
    group: `${smallDisk()}meta { b = "2" }`,
    task: 'meta { c = "3" }\nenv { WORD = "word" }',
    resources: 'cpu = 1\nmemory = 32\nmemory_max = 64',
    script: `echo ${names}`,
  });
  await outputIs(await api.reached('own-id', 'complete'), 'own-id own-name 123 word 64\n');
});

test.concurrent('a task without a group runs, in the namespace of its job', async () => {
  const task = taskBlock('t', { script: 'echo $NOMAD_NAMESPACE $NOMAD_GROUP_NAME' });
  await api.register(await api.parse(block('job "alone"', BATCH, 'namespace = "team"', task)));
  await eventually(async () => {
    const [alloc] = await api.get<[Alloc]>('job/alone/allocations?namespace=team');
    expect(await api.file(alloc, STDOUT)).toBe('team t\n');
  });
});

test.concurrent('lifecycle orders tasks, and the leader ends the others', async () => {
  const note = (word: string): string => `echo ${word} >>../alloc/data/order`;
  const hooked = (name: string, script: string, ...lines: readonly string[]): string =>
    taskBlock(name, { script, task: block('lifecycle', ...lines) + block('logs', 'max_files = 1') });
  const group = [
    hooked('before', `sleep 0.3; ${note('before')}`, 'hook = "prestart"'),
    // The main tasks would wait forever if this were no sidecar.
    hooked('beside', 'exec sleep 600', 'hook = "prestart"', 'sidecar = true'),
    hooked('after', note('after'), 'hook = "poststop"'),
    taskBlock('follower', {}),
  ].join('');
  await outputIs(
    await batch({ group, task: 'leader = true', script: note('main') }),
    'before\nmain\nafter\n',
    'alloc/data/order',
  );
});

test.concurrent('a task that ignores its kill_signal is killed after kill_timeout', async () => {
  const script = 'trap "echo signalled" USR1; echo ready; while :; do sleep 0.1; done';
  const id = await api.run({ group: smallDisk(), task: 'kill_signal = "SIGUSR1"\nkill_timeout = "7s"', script });
  await outputIs(await api.reached(id, 'running'), 'ready\n');
  const stoppedMs = Date.now();
  await api.stop(id);
  const alloc = await api.reached(id, 'complete');
  await outputIs(alloc, expect.stringContaining('signalled'));
  // The default is 5 s.
  expect(Date.parse(alloc.TaskStates?.['t']?.FinishedAt ?? '')).toBeGreaterThan(stoppedMs + 6_500);
});

test.concurrent.each(['group', 'task'])('shutdown_delay postpones the signal, in a %s', async (scope) => {
  const service = block('service', 'provider = "nomad"', `name = "delayed-${scope}"`);
  const id = await api.run({ [scope]: `shutdown_delay = "4s"\n${service}` });
  await api.reached(id, 'running');
  const stoppedMs = Date.now();
  await api.stop(id);
  const alloc = await api.reached(id, 'complete');
  expect(Date.parse(alloc.TaskStates?.['t']?.FinishedAt ?? '')).toBeGreaterThan(stoppedMs + 3_500);
});

test.concurrent.each(['group', 'task'])(
  'restart repeats a task, and renders its templates again, in a %s',
  async (scope) => {
    const restart = block('restart', 'attempts = 1', 'interval = "7m"', 'delay = "1s"', 'render_templates = true');
    const template = block('template', 'data = "rendered"', 'destination = "local/file"');
    const script = 'cat local/file; echo changed >local/file; exit 1';
    const alloc = await batch(
      { task: template + (scope === 'task' ? restart : ''), ...(scope === 'group' && { group: restart }), script },
      'failed',
    );
    await outputIs(alloc, 'renderedrendered');
    expect(messages(alloc)).toMatch(/restarting in 1(\.\d+)?s[^]*Exceeded allowed attempts 1 in interval 7m0s/);
    const [first = 0, second = 0] = timesOf(alloc, 'Started');
    expect(second - first).toBeGreaterThan(900);
  },
);

test.concurrent.each(['group', 'task'])(
  'restart with the mode delay waits for the next interval, in a %s',
  async (scope) => {
    const restart = block('restart', 'attempts = 1', 'interval = "1h"', 'delay = "0s"', 'mode = "delay"');
    const id = await api.run({ [scope]: restart, script: 'exit 1' });
    await eventually(async () => {
      expect(messages(await api.reached(id, 'pending'))).toMatch(/restarting in (5\dm|1h)/);
    });
  },
);

test.concurrent('max_run_duration ends a batch allocation', async () => {
  expect((await batch({ group: 'max_run_duration = "1s"' })).ClientDescription).toContain('max_run_duration');
});

test.concurrent('a sticky disk passes to the next version', async () => {
  const group = smallDisk('sticky = true') + block('update', 'max_parallel = 0');
  const version = (word: string) => ({ group, script: `echo ${word} >>local/words; cat local/words; exec sleep 600` });
  const id = await api.run(version('one'));
  await outputIs(await api.reached(id, 'running'), 'one\n');
  await api.run(version('two'), id);
  await outputIs(await api.reached(id, 'running'), 'one\ntwo\n', 't/local/words');
});

test.concurrent('logs are rotated, or disabled', async () => {
  const script = 'head -c 3500000 /dev/zero';
  const names = async (...lines: readonly string[]) => {
    const { ID } = await batch({ task: block('logs', ...lines), script });
    return async () =>
      (await api.get<{ Name: string }[]>(`client/fs/ls/${ID}?path=alloc/logs`))
        .map(({ Name }) => Name)
        .filter((name) => name.startsWith('t.stdout'));
  };
  const [rotated, disabled] = await Promise.all([
    names('max_files = 2', 'max_file_size = 1'),
    names('disabled = true'),
  ]);
  await eventually(async () => expect(await rotated()).toEqual(['t.stdout.2', 't.stdout.3']));
  expect(await disabled()).toEqual([]);
});

test.concurrent('identities reach a dispatched task with the subject of its parent', async () => {
  const identity = ['name = "cloud"', 'aud = ["sts"]', 'env = true', 'file = true', 'filepath = "local/token"'];
  const id = await api.run({
    job: `${BATCH}\nparameterized {}`,
    task: block('identity', ...identity),
    script: 'test "$NOMAD_TOKEN_cloud" = "$(cat local/token)"',
  });
  const { DispatchedJobID } = await api.put<{ DispatchedJobID: string }>(`job/${id}/dispatch`);
  const [, claims = ''] = (await api.file(await api.reached(DispatchedJobID, 'complete'), 't/local/token')).split('.');
  expect(JSON.parse(Buffer.from(claims, 'base64url').toString())).toMatchObject({
    aud: 'sts',
    sub: `one:default:${id}:g:t:cloud`,
  });
});

const artifact = (...lines: readonly string[]): string => block('artifact', `source = "${files.url}/file"`, ...lines);
const NO_RESTART = block('restart', 'attempts = 0');

test.concurrent('a download follows its headers, options and trust', async () => {
  const download = (status: string, ...lines: readonly string[]) =>
    batch({ task: artifact(...lines) + NO_RESTART, script: 'cat local/file' }, status);
  const [done, untrusted, corrupt] = await Promise.all([
    download('complete', 'insecure = true', block('headers', 'X-Word = "hello"')),
    download('failed'),
    download('failed', 'insecure = true', block('options', `checksum = "md5:${'0'.repeat(32)}"`)),
  ]);
  await outputIs(done, 'hello\n');
  expect(messages(untrusted)).toMatch(/certificate/);
  expect(messages(corrupt)).toMatch(/checksum/i);
});

const describeWithNamespaces = skipUnless(describe, canIsolate, 'needs root and namespaces');

describeWithNamespaces('as root', () => {
  test.concurrent('a task runs as its user, who owns artifacts with chown', async () => {
    const task = `user = "daemon"\n${artifact('insecure = true', 'chown = true')}`;
    await outputIs(await batch({ task, script: 'id -un; stat -c %U local/file' }), 'daemon\ndaemon\n');
  });

  test.concurrent('an isolated task gets its name servers and mounts', async () => {
    const dns = block('dns', 'servers = ["192.0.2.53"]', 'searches = ["example.com"]', 'options = ["ndots:3"]');
    const mount = (...lines: readonly string[]): string => block('volume_mount', 'volume = "v"', ...lines);
    const alloc = await batch({
      driver: 'exec',
      group: block('network', dns) + block('volume "v"', 'type = "host"', 'source = "shared"'),
      task:
        mount('destination = "/fixed"', 'read_only = true') +
        mount('destination = "/follows"', 'propagation_mode = "host-to-task"'),
      script: `sort /etc/resolv.conf | grep -v '^#'; cat /fixed/file
        for path in /fixed /follows; do
          touch $path/new && echo $path is writable
          grep -q " $path .* master:" /proc/self/mountinfo && echo $path propagates
        done`,
    });
    await outputIs(
      alloc,
      'nameserver 192.0.2.53\noptions ndots:3\nsearch example.com\nof the node\n/follows is writable\n/follows propagates\n',
    );
  });
});
