import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { readFileSync, statSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { finished, steppe } from '../kit/programs.js';
import { startDevAgent } from '../kit/test-agent.js';

const MIB = 1_024 * 1_024;
/** The heap is capped by a flag. Buffers are outside of it, so the peak of the whole process is checked too. */
const [MAX_HEAP_MIB, MAX_RESIDENT_MIB] = [192, 512];
const cluster = new Cluster();
const auditLog = join(cluster.directory, 'audit.log');
const agent = cluster.add({
  isDev: true,
  flags: ['-log-level=info'],
  config: `
    acl { enabled = true }
    audit_log { enabled = true path = "${auditLog}" }
    limits { http_max_conns_per_client = 0 }`,
  runner: [process.execPath, `--max-old-space-size=${MAX_HEAP_MIB}`],
});
const { host } = agent;
const sockets: Socket[] = [];
let routes: readonly string[];

async function start(): Promise<void> {
  await agent.start();
  await eventually(expectHealthy);
}

async function stop(): Promise<void> {
  for (const socket of sockets.splice(0)) socket.destroy();
  await agent.stop();
}

beforeAll(async () => {
  const twin = await startDevAgent();
  routes = twin.agent.routes.flatMap(({ methods, path }) =>
    (methods === 'any' ? ['GET', 'PUT'] : methods).map(
      (method) => `${method} ${path.replaceAll(/:\w+\+?|\*/g, '11111111-2222-3333-4444-555555555555')}`,
    ),
  );
  await twin.stop();
  await start();
});
afterAll(() => stop());

async function expectHealthy(): Promise<void> {
  expect(await (await fetch(`http://${host}:4646/v1/agent/health`)).json()).toMatchObject({ server: { ok: true } });
  const [, peakKib] = /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${agent.program.pid}/status`, 'utf8')) ?? [];
  expect(Number(peakKib) / 1_024).toBeLessThan(MAX_RESIDENT_MIB);
}

const head = (request: string, header = 'Accept: */*'): string => `${request} HTTP/1.1\r\nHost: x\r\n${header}\r\n\r\n`;

/** Leaves the connection open. @returns the status of the first response; 0 if the agent closes without one */
function send(...parts: readonly (string | Buffer)[]): Promise<number> {
  const socket = connect(4646, host).on('error', () => undefined);
  sockets.push(socket);
  for (const part of parts) socket.write(part);
  return new Promise((resolve) => {
    socket.once('data', (chunk) => resolve(Number(chunk.toString('latin1', 9, 12)))).once('close', () => resolve(0));
  });
}

/** Sends a request to every route, checks the health after each, and closes the connections at the end. */
async function walk(request: (route: string) => Promise<number>): Promise<ReadonlyMap<string, number>> {
  const statuses = new Map<string, number>();
  for (const route of routes) {
    statuses.set(route, await request(route));
    await expectHealthy();
  }
  for (const socket of sockets.splice(0)) socket.destroy();
  expect(statuses.size).toBeGreaterThan(300);
  return statuses;
}

const pathsWith = (statuses: ReadonlyMap<string, number>, ...wanted: readonly number[]): readonly string[] =>
  [
    ...new Set(
      [...statuses].filter(([, status]) => wanted.includes(status)).map(([route]) => route.split(' ')[1] ?? ''),
    ),
  ].toSorted();

/** The routes that answer callers without permissions by their body. With TLS, those of `/v1/join` do too. */
const READS_SMALL_BODY = [
  '/v1/acl/bootstrap',
  '/v1/acl/explain',
  '/v1/acl/login',
  '/v1/acl/oidc/auth-url',
  '/v1/acl/oidc/complete-auth',
  '/v1/acl/token/onetime/exchange',
  '/v1/search',
  '/v1/search/fuzzy',
  '/v1/steppe/admission',
];

test.each([
  ['oversized', `Content-Length: ${4_096 * MIB}`, ''],
  ['unfinished', 'Transfer-Encoding: chunked', 'fffff\r\n'],
])('every route answers an %s body without waiting for its end', async (_, header, chunkSize) => {
  const part = Buffer.alloc(MIB / 2, ' ');
  const statuses = await walk((route) => send(head(route, header), chunkSize, part));
  expect(pathsWith(statuses, 0, 408, 429)).toEqual([]);
  expect(pathsWith(statuses, 413)).toEqual(READS_SMALL_BODY);
});

test('every route refuses an oversized query and oversized headers', async () => {
  const long = 'a'.repeat(70_000);
  expect(new Set((await walk((route) => send(head(`${route}?${long}`)))).values())).toEqual(new Set([414]));
  const statuses = await walk((route) => send(head(route, `Long: ${long}${long}`)));
  // The agent may close the connection while the rest is on its way.
  expect([...statuses].filter(([, status]) => status !== 431 && status !== 0)).toEqual([]);
});

test('pipelined blocking queries and unfinished headers hold little', async () => {
  const statuses = await walk((route) => {
    void send(head(route, `Long: ${'a'.repeat(100_000)}`).slice(0, -4));
    return send(head(`${route}?index=999999999&wait=10m`).repeat(500));
  });
  expect([0, 429]).toContain(statuses.get('GET /v1/acl/auth-methods'));
});

test('the logs stay small, and the agent starts again after an oversized path', async () => {
  expect(await send(head(`DELETE /v1/job/${'a'.repeat(70_000)}`))).toBe(414);
  await stop();
  expect(agent.program.output.length).toBeLessThan(MIB / 8);
  expect(statSync(auditLog).size).toBeLessThan(MIB);
  await start();
  expect(await finished(steppe('audit', 'verify', auditLog))).toMatchObject({ code: 0 });
});
