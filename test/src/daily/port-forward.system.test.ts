import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually, freePort, skipUnless } from '@steppe/testing';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { WebSocket } from 'ws';
import { DailyRegion, interrupt, waitForLocalPort } from './region.js';

const region = new DailyRegion();
const { server, entry, node, cluster } = region;

/** Echoes, and adds its allocation after the end of the input. */
const ECHO = `require('node:net').createServer({ allowHalfOpen: true }, (socket) => {
  socket.on('error', () => {}).on('end', () => socket.end(process.env.NOMAD_ALLOC_ID)).pipe(socket, { end: false });
}).listen(process.env.NOMAD_PORT_echo, process.env.HOST, () => console.log('listening'));`;

/** @returns the allocation, once it listens */
async function runEcho(job: string, { version = 0, task = {}, network = {} } = {}): Promise<string> {
  await region.register(job, {
    group: { Networks: [{ DynamicPorts: [{ Label: 'echo' }, { Label: 'unused' }], ...network }] },
    // `timeout` moves the server out of the task's process group.
    task: { Config: { command: 'timeout', args: [`${3_600 + version}`, process.execPath, '-e', ECHO] }, ...task },
  });
  const [id = ''] = await region.waitForAllocs(job, { version });
  await waitForOutput(id, 'listening');
  return id;
}

function waitForOutput(id: string, text: string): Promise<void> {
  const log = `/v1/client/fs/logs/${id}?task=main&type=stdout&plain=true`;
  return eventually(async () => expect((await server.request(log)).text).toContain(text));
}

const dial = (port: number): Socket => connect({ host: '127.0.0.1', port, allowHalfOpen: true });
const ask = async (port: number, text = ''): Promise<string> => String(await buffer(dial(port).end(text)));

/** Opens a connection. `failure` is the error that ends it. */
async function hold(port: number): Promise<{ readonly socket: Socket; readonly failure: Promise<unknown> }> {
  const socket = dial(port);
  socket.write('x');
  await once(socket, 'data');
  return { socket, failure: once(socket, 'error').then(String) };
}

let alloc: string;
beforeAll(async () => {
  await cluster.start();
  alloc = await runEcho('echo', { task: { Env: { HOST: '127.0.0.1' } } });
});
afterAll(() => cluster.stop());

test.each(['node', 'server', 'entry'])('carries bytes both ways, also after a half-close, through %s', async (name) => {
  const port = await freePort();
  const forward = region.spawn(
    'port-forward',
    `-address=${cluster.agent(name).url}`,
    alloc.slice(0, 8),
    `${port}:echo`,
  );
  expect(await waitForLocalPort(forward)).toBe(port);
  const sent = randomBytes(8_000_000);
  expect((await buffer(dial(port).end(sent))).equals(Buffer.concat([sent, Buffer.from(alloc)]))).toBe(true);
  await interrupt(forward);
  expect(forward.stderr).toBe('');
});

test('a connection that is not read stops its sender, and no other connection', async () => {
  const forward = region.spawn('port-forward', alloc, 'echo');
  const port = await waitForLocalPort(forward);
  const stalled = dial(port);
  const block = Buffer.alloc(1_000_000);
  let blocks = 0;
  let isSending = true;
  const send = (): void => {
    if (!isSending) return void stalled.end();
    blocks += 1;
    stalled.write(block, send);
  };
  send();
  for (let before = 0; before < blocks; ) {
    before = blocks;
    for (let i = 0; i < 10; i += 1) expect(await ask(port)).toBe(alloc);
    // The socket buffers of eight hops hold less.
    expect(blocks).toBeLessThan(400);
  }
  isSending = false;
  expect((await buffer(stalled)).length).toBe(blocks * block.length + alloc.length);
  await interrupt(forward);
});

test("connections beyond the agent's limit wait for their turn, and each is audited", async () => {
  const id = await runEcho('crowd');
  const forward = region.spawn('port-forward', id, 'echo');
  const port = await waitForLocalPort(forward);
  const sockets = Array.from({ length: 60 }, () => dial(port));
  await forward.waitFor('http_max_conns_per_client');
  const replies = await Promise.all(sockets.map((socket, i) => buffer(socket.end(`${i} `))));
  expect(replies.map(String)).toEqual(sockets.map((_, i) => `${i} ${id}`));
  await interrupt(forward);
  const record = new RegExp(
    `"Path":"/v1/client/allocation/${id}/port/echo","Namespace":"default","Caller":"token:.*"Status":200`,
    'g',
  );
  await eventually(() => expect(readFileSync(region.auditFile, 'utf8').match(record)).toHaveLength(60));
});

test('an allocation has up to 256 connections at once', async () => {
  const id = await runEcho('full');
  const forward = region.spawn('port-forward', `-address=${node.url}`, id, 'echo');
  const port = await waitForLocalPort(forward);
  const held = await Promise.all(Array.from({ length: 256 }, () => hold(port)));
  await expect(buffer(dial(port))).rejects.toThrow('ECONNRESET');
  await forward.waitFor('the allocation has reached its limit of 256 forwarded connections');
  held[0]?.socket.resetAndDestroy();
  await eventually(async () => expect(await ask(port)).toBe(id));
  await interrupt(forward);
});

test('a task that has closed its side still receives', async () => {
  const script = `require('node:net').createServer({ allowHalfOpen: true }, (socket) => socket.end().pipe(process.stdout))
    .listen(process.env.NOMAD_PORT_echo, () => console.log('listening'))`;
  const id = await runEcho('sink', { task: { Config: { command: process.execPath, args: ['-e', script] } } });
  const forward = region.spawn('port-forward', id, 'echo');
  const socket = dial(await waitForLocalPort(forward));
  await once(socket.resume(), 'end');
  socket.end('afterwards');
  await waitForOutput(id, 'afterwards');
  await interrupt(forward);
});

test('needs its own capability, and ends when the token loses it', async () => {
  const writer = await region.grant('writer', 'policy = "write"');
  expect(await entry.command('port-forward', writer, alloc)).toEqual({
    code: 1,
    text: expect.stringContaining('alloc-port-forward'),
  });
  const token = await region.grant('forwarder', 'capabilities = ["read-job", "alloc-port-forward"]');
  const forward = region.spawn('port-forward', token, '-job=echo', 'echo');
  const port = await waitForLocalPort(forward);
  const { failure } = await hold(port);
  await region.grant('forwarder', 'capabilities = ["read-job"]');
  expect(await failure).toContain('ECONNRESET');
  await expect(ask(port)).rejects.toThrow('ECONN');
  expect([await forward.exit, forward.stderr]).toEqual([1, expect.stringContaining('Permission denied')]);
});

test('declaring the port of another program does not lead to it', async () => {
  let accepted = 0;
  const other = createServer((socket) => socket.end(`${(accepted += 1)}`)).listen(0);
  cluster.onStop(() => other.close());
  const { port } = other.address() as AddressInfo;
  const DynamicPorts = [{ Label: 'echo' }, { Label: 'unused' }, { Label: 'mapped', To: port }];
  const id = await runEcho('claims', { network: { DynamicPorts, ReservedPorts: [{ Label: 'static', Value: port }] } });
  for (const [label, reason] of [
    ['static', `a process outside the allocation listens on ${port}`],
    ['mapped', `a process outside the allocation listens on ${port}`],
    ['unused', 'no process of the allocation listens on'],
  ] as const) {
    const forward = region.spawn('port-forward', id, label);
    await expect(buffer(dial(await waitForLocalPort(forward)))).rejects.toThrow('ECONNRESET');
    await forward.waitFor(reason);
    await interrupt(forward);
  }
  expect(accepted).toBe(0);
  const headers = { 'X-Nomad-Token': entry.token };
  const undeclared = new WebSocket(`${entry.url}/v1/client/allocation/${alloc}/port/${port}`, { headers });
  expect(String(await once(undeclared, 'close'))).toBe(`1008,port "${port}": the allocation does not declare it`);
});

for (const isolation of ['thread', 'sandbox']) {
  skipUnless(
    test,
    isolation === 'thread' || process.getuid?.() === 0,
    'not root',
  )(`reaches a node task in a ${isolation}`, async () => {
    const Templates = [{ DestPath: 'local/echo.cjs', EmbeddedTmpl: ECHO }];
    const id = await runEcho(isolation, {
      task: { Driver: 'node', Config: { module: 'local/echo.cjs', isolation }, Templates },
    });
    const forward = region.spawn('port-forward', id);
    expect(await ask(await waitForLocalPort(forward))).toBe(id);
    await interrupt(forward);
  });
}

test('with -job, connections follow an update and restarts of agents; without it, the command ends', async () => {
  const [ofJob, ofAlloc] = [region.spawn('port-forward', '-job=echo'), region.spawn('port-forward', alloc)];
  const port = await waitForLocalPort(ofJob);
  expect(await ask(port)).toBe(alloc);
  const { socket } = await hold(await waitForLocalPort(ofAlloc));
  const next = await runEcho('echo', { version: 1 });
  expect([await ofAlloc.exit, ofAlloc.stderr]).toEqual([1, expect.stringContaining('has stopped')]);
  await eventually(() => expect(socket.readable).toBe(false));
  socket.destroy();
  expect(await ask(port)).toBe(next);

  const { failure } = await hold(port);
  await Promise.all([node.stop('SIGKILL'), entry.stop('SIGKILL')]);
  expect(await failure).toContain('ECONNRESET');
  const [reply] = await Promise.all([ask(port), node.start(), entry.start()]);
  expect(reply).toBe(next);
  await interrupt(ofJob);
});
