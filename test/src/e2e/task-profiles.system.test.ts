import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { decodePprof, topFunctions } from '@steppe/profiling';
import { eventually, skipUnless } from '@steppe/testing';
import { execFileSync, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { root } from '../workspace/workspace-dirs.js';

const canIsolate = process.getuid?.() === 0 && spawnSync('unshare', ['--mount', '--pid', '-f', 'true']).status === 0;
const testAsRoot = skipUnless(test, canIsolate, 'needs root and namespaces');

const SHOP = `interface Cart {
  readonly items: number[];
}
const carts: Cart[] = [];
function priceCart(): void { for (const end = Date.now() + 15; Date.now() < end; ); }
function keepCart(): void { carts.unshift({ items: new Array(20_000).fill(1) }); carts.splice(40); }
setInterval(priceCart, 60);
setInterval(keepCart, 60);`;
const IDLE = 'setInterval(() => {}, 1000);';
const UNLINK = `const path = 'secrets/.profiler.sock'; require('fs').rmSync(path); ${IDLE}`;
/** A task that answers in place of the preload. */
const impostor = (onRequest: string): string =>
  `${UNLINK} require('net').createServer((s) => s.on('error', () => {}).once('data', () => { ${onRequest} })).listen(path);`;

const cluster = new Cluster({ hasAcl: true });
const auditLog = join(cluster.directory, 'audit.log');
const server = cluster.addServer({ name: 'server', config: `audit_log {\n enabled = true\n path = "${auditLog}"\n}` });
const worker = cluster.addWorker({
  servers: [server.host],
  runner: [process.env['STEPPE_TEST_NODE'] ?? process.execPath],
  config:
    'profiling { max_duration = "5m" }\ntelemetry { publish_allocation_metrics = true }\nplugin "raw_exec" { config { enabled = true } }',
});
let shop = '';
beforeAll(async () => {
  await cluster.start();
  const sidecar = { Name: 'proxy', Driver: 'raw_exec', Config: { command: '/bin/sleep', args: ['1000'] } };
  shop = await run('shop', compileShop('inline'), { others: [sidecar] });
});
afterAll(async () => {
  for (const { ID } of await server.json<{ ID: string }[]>('/v1/jobs')) await stop(ID);
  await cluster.stop('SIGTERM');
});

function compileShop(sourceMap: 'inline' | 'linked'): string {
  const output = join(cluster.directory, 'app.cjs');
  const flags = [`--sourcemap=${sourceMap}`, `--outfile=${output}`, '--log-level=error'];
  execFileSync(join(root, 'node_modules/.bin/esbuild'), [cluster.write('shop.ts', SHOP), ...flags]);
  return readFileSync(output, 'utf8');
}

interface RunOptions {
  readonly config?: object;
  readonly files?: Readonly<Record<string, string>>;
  readonly others?: readonly object[];
  readonly memoryMb?: number;
}

/** Resolves with the ID of the allocation when the program has been evaluated. */
async function run(ID: string, code: string, { config, files, others = [], memoryMb = 128 }: RunOptions = {}) {
  const all = { 'main.cjs': 'require("./app.cjs"); console.log("ready");', 'app.cjs': code, ...files };
  const web = {
    Name: 'web',
    Driver: 'node',
    Config: { module: 'local/main.cjs', ...config },
    Templates: Object.entries(all).map(([name, EmbeddedTmpl]) => ({ DestPath: `local/${name}`, EmbeddedTmpl })),
    Resources: { CPU: 100, MemoryMB: memoryMb },
  };
  const noRetry = { RestartPolicy: { Attempts: 0, Mode: 'fail' }, ReschedulePolicy: { Attempts: 0, Unlimited: false } };
  const TaskGroups = [{ Name: 'app', ...noRetry, Tasks: [web, ...others] }];
  await server.put('/v1/jobs', { Job: { ID, Type: 'batch', TaskGroups } });
  const id = await waitForStatus(ID, /running/);
  await waitForLog(id, 'ready');
  return id;
}

const waitForStatus = (job: string, status: RegExp): Promise<string> =>
  eventually(async () => {
    const [alloc] = await server.json<{ ID: string; ClientStatus: string }[]>(`/v1/job/${job}/allocations`);
    expect(alloc?.ClientStatus).toMatch(status);
    return alloc?.ID ?? '';
  });

async function stop(job: string): Promise<void> {
  await server.json(`/v1/job/${job}`, { method: 'DELETE' });
  await waitForStatus(job, /complete|failed/);
}

const readLog = async (id: string, type = 'stdout'): Promise<string> =>
  (await server.request(`/v1/client/fs/logs/${id}?task=web&type=${type}&plain=true`)).text;
const waitForLog = (id: string, text: string): Promise<void> =>
  eventually(async () => expect(await readLog(id)).toContain(text));

function capture(id: string, query: Readonly<Record<string, string>> = {}, token = server.token) {
  const parameters = new URLSearchParams({ task: 'web', seconds: '1', format: 'collapsed', ...query });
  return server.request(`/v1/client/allocation/${id}/profile?${parameters.toString()}`, { token });
}

async function profile(kind: string, ...flags: readonly string[]) {
  const file = join(cluster.directory, randomUUID());
  return { file, ...(await server.command(`profile ${kind}`, `-o=${file}`, '-seconds=2', ...flags)) };
}

interface Usage {
  readonly Tasks: Record<string, { readonly RuntimeStats?: { EventLoopDelayMax: number; HeapUsed: number } }>;
}

const readRuntime = async (id: string) =>
  (await server.json<Usage>(`/v1/client/allocation/${id}/stats`)).Tasks['web']?.RuntimeStats;
const sendSignal = (id: string, Signal: string) => server.put(`/v1/client/allocation/${id}/signal`, { Signal });
const refusal = (text: string, status = 400) => ({ status, text: expect.stringContaining(text) });

test.each([
  ['cpu', 'priceCart', 5],
  ['heap', 'keepCart', 6],
])('profile %s -job finds %s on its TypeScript line, beside a sidecar', async (kind, functionName, line) => {
  const { file, code, text } = await profile(kind, '-job=shop', '-top=50');
  expect([code, text]).toEqual([0, expect.stringContaining(`${functionName} /local/shop.ts`)]);
  expect(text).toContain(`task "web" in allocation ${shop.slice(0, 8)} for 2s\nProfile written`);
  const frames = decodePprof(readFileSync(file)).samples.flatMap(({ stack }) => stack);
  expect(frames).toContainEqual({ functionName, file: '/local/shop.ts', line });
  expect(await readLog(shop, 'stderr')).toBe('');
});

test('a loop that V8 has optimized before the capture does not count as its caller', async () => {
  const { functions } = topFunctions(decodePprof(readFileSync((await profile('cpu', '-job=shop')).file)));
  const names = functions.map(({ functionName }) => functionName);
  expect(names.find((name) => ['priceCart', 'listOnTimeout'].includes(name))).toBe('priceCart');
});

test('heap and event loop delay are in the stats, alloc status and the metrics', async () => {
  await eventually(async () => expect((await readRuntime(shop))?.EventLoopDelayMax).toBeGreaterThan(1));
  expect((await readRuntime(shop))?.HeapUsed).toBeGreaterThan(1e6);
  expect((await server.command('alloc status', shop)).text).toMatch(/Event Loop Delay.*\n[\d.]+ MiB\/\d+ MiB/);
  await eventually(async () => {
    const { text } = await worker.request('/v1/metrics', { token: server.token });
    for (const name of ['heap.used', 'event_loop_delay.p99']) expect(text).toContain(`client.allocs.${name}`);
  });
});

test('a capture needs alloc-profile, and is audited', async () => {
  const createToken = async (Name: string, rule: string) => {
    await server.put(`/v1/acl/policy/${Name}`, { Name, Rules: `namespace "default" { ${rule} }` });
    const token = { Name, Type: 'client', Policies: [Name] };
    return server.put<{ AccessorID: string; SecretID: string }>('/v1/acl/token', token);
  };
  const writer = await createToken('writer', 'policy = "write"');
  expect((await capture(shop, {}, writer.SecretID)).status).toBe(403);
  const tuner = await createToken('tuner', 'capabilities = ["alloc-profile"]');
  expect((await capture(shop, { format: 'html' }, tuner.SecretID)).text).toMatch(/^<!doctype html>/);
  await eventually(async () => {
    const lines = readFileSync(auditLog, 'utf8').split('\n');
    expect(lines.filter((line) => line.includes(`${shop}/profile`)).join()).toContain(tuner.AccessorID);
  });
});

test.each([
  [{ seconds: '601' }, 'seconds must be an integer from 1 to 600'],
  [{ seconds: '301' }, 'at most 300 on this node (profiling.max_duration)'],
  [{ kind: 'block' }, 'kind must be one of cpu, heap'],
  [{ format: 'cpuprofile' }, 'format must be one of pprof'],
  [{ task: 'proxy' }, 'profiles need the driver "node", but it has "raw_exec"'],
])('the route refuses %j', async (query, text) => {
  expect(await capture(shop, query)).toMatchObject(refusal(text));
});

test.each([
  ['cpu', '-job=shop -node-id=1', '-node-id cannot be used with -job'],
  ['cpu', '-task=web', '-task needs -job or -alloc'],
  ['cpu', '-job=shop -task=db', 'has no task "db". Its tasks: web, proxy'],
  ['heap', '-top=1', '-seconds needs -job or -alloc'],
])('profile %s refuses %s', async (kind, flags, text) => {
  expect(await profile(kind, ...flags.split(' '))).toMatchObject({ code: 1, text: expect.stringContaining(text) });
});

testAsRoot('sandboxes and processes are profiled after the agent has crashed', async () => {
  const code = compileShop('linked');
  const files = { 'app.cjs.map': `\uFEFF${readFileSync(join(cluster.directory, 'app.cjs.map'), 'utf8')}` };
  const boxed = await run('boxed', code, { files, config: { isolation: 'sandbox' }, memoryMb: 64 });
  await worker.stop('SIGKILL');
  await worker.start();
  for (const id of [boxed, shop]) {
    await eventually(async () => expect(await readRuntime(id)).toBeDefined());
    expect((await profile('cpu', `-alloc=${id.slice(0, 8)}`, '-top=50')).text).toContain('priceCart /local/shop.ts');
    expect(await readLog(id)).toBe('ready\n');
  }
  // No later test needs them, and they are busy all the time.
  for (const job of ['boxed', 'shop']) await stop(job);
});

testAsRoot('a capture of deep and distinct stacks stays within the memory limit', async () => {
  const code = `
    const kept = [], keep = () => (kept[Math.random() * 1500 | 0] = new Array(1000).fill(1)).length;
    const steps = [0, 1, 2].map((i) => eval('(function step' + i + '(n) { return n ? 1 + steps[Math.random() * 3 | 0](n - 1) : keep(); })'));
    setInterval(() => { for (let i = 0; i < 10; i++) steps[0](2000); }, 1);`;
  const id = await run('deep', code, { config: { isolation: 'sandbox' }, memoryMb: 128 });
  for (const kind of ['cpu', 'heap'])
    expect((await capture(id, { kind, seconds: '3' })).text.slice(0, 100_000)).toContain('step1');
  await waitForStatus('deep', /running/);
  await stop('deep');
});

testAsRoot('a task near its memory limit refuses a capture', async () => {
  const code = `${IDLE} globalThis.kept = [];
    const usedKb = () => /RssAnon:\\s*(\\d+)/.exec(require('fs').readFileSync('/proc/self/status', 'utf8'))[1];
    while (usedKb() < 120 * 1024) kept.push(Buffer.alloc(2 ** 20, 1));`;
  expect(await capture(await run('full', code))).toMatchObject(refusal('too close to its memory limit'));
  await stop('full');
});

test('a pause of the profiler may exceed the heartbeat', async () => {
  const code = `${IDLE}
    const { console: profiles } = require('inspector'), { profileEnd } = profiles;
    profiles.profileEnd = (title) => {
      profiles.profileEnd = profileEnd;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 6000);
      console.log('paused');
      profileEnd(title);
    };`;
  const id = await run('paused', code, { config: { heartbeat: '5s' } });
  expect((await capture(id)).status).toBe(200);
  await waitForLog(id, 'paused');
});

test('a capture excludes a second one, and does not keep a finished program alive', async () => {
  const code = `const timer = ${IDLE} process.on('SIGHUP', () => clearInterval(timer));`;
  const id = await run('ending', code);
  const replies = [capture(id, { seconds: '300' }), capture(id, { seconds: '300' })];
  expect(await Promise.race(replies)).toMatchObject(refusal('already being profiled', 409));
  await sendSignal(id, 'SIGHUP');
  await waitForStatus('ending', /complete/);
  expect(await Promise.all(replies)).toContainEqual(expect.objectContaining(refusal('ended')));
  expect(await readLog(id, 'stderr')).toBe('');
  expect(await capture(id)).toMatchObject(refusal('it is not running'));
});

test('neither SIGUSR1 nor a capture opens an inspector port', async () => {
  const id = await run('closed', `${IDLE} process.on('SIGHUP', () => console.log('at', require('inspector').url()));`);
  await sendSignal(id, 'SIGUSR1');
  expect((await capture(id)).status).toBe(200);
  await sendSignal(id, 'SIGHUP');
  await waitForLog(id, 'at undefined');
  expect(await readLog(id, 'stderr')).toBe('');
});

test.each([
  ['thread', IDLE, 'it runs in a thread of the agent'],
  ['old', UNLINK, 'an earlier release has started the task'],
  ['garbled', impostor(String.raw`s.end('\x1b[2J\n')`), 'its reply is not JSON'],
  ['endless', impostor('const b = Buffer.alloc(1e6), more = (e) => e || s.write(b, more); more();'), 'than 160 MiB'],
])('the task "%s" gets a clear error, and its usage lacks only the runtime', async (job, code, text) => {
  const id = await run(job, code, { config: { isolation: job === 'thread' ? 'thread' : 'process' } });
  expect(await capture(id)).toMatchObject(refusal(text));
  expect(await readRuntime(id)).toBeUndefined();
});

test('a silent task does not hold up its usage, and a caller who leaves ends the capture', async () => {
  const id = await run('silent', impostor(`console.log('asked'); s.on('close', () => console.log('left'));`));
  const caller = new AbortController();
  const init = { headers: { 'X-Nomad-Token': server.token }, signal: caller.signal };
  const reply = fetch(`${server.url}/v1/client/allocation/${id}/profile?task=web&seconds=300`, init);
  await waitForLog(id, 'asked');
  caller.abort();
  await expect(reply).rejects.toThrow('aborted');
  await waitForLog(id, 'left');
  expect(await readRuntime(id)).toBeUndefined();
});

test('the agent follows no symlink to another socket', async () => {
  const path = join(cluster.directory, 'other.sock');
  let connections = 0;
  const other = createServer(() => void (connections += 1)).listen(path);
  cluster.onStop(() => other.close());
  await once(other, 'listening');
  const id = await run('linked', `${UNLINK} require('fs').symlinkSync('${path}', path);`);
  expect(await capture(id)).toMatchObject(refusal('it has replaced secrets/.profiler.sock'));
  expect([await readRuntime(id), connections]).toEqual([undefined, 0]);
});
