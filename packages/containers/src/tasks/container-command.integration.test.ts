import { beforeEach, expect, test } from '@jest/globals';
import type { RunningCommand } from '@steppe/client';
import { SystemClock } from '@steppe/runtime';
import { createTempDirectory, MockServer } from '@steppe/testing';
import { join } from 'node:path';
import type { Duplex, Readable } from 'node:stream';
import { EngineClient } from '../engine/engine-client.js';
import { Engine } from '../engine/engine.js';
import { execInContainer } from './container-command.js';

let directory = '';
/** Bodies of the calls, by path. */
let bodies: Record<string, unknown> = {};
/** Whether the engine switches the protocol, as new ones do. */
let hasUpgrade = true;
beforeEach(async () => {
  directory = createTempDirectory();
  bodies = {};
  const server = await MockServer.start(
    (request, answer) => {
      let text = '';
      request.on('data', (chunk: Buffer) => (text += String(chunk)));
      request.on('end', () => {
        bodies[request.url ?? ''] = text === '' ? undefined : JSON.parse(text);
        answer.end(JSON.stringify({ Id: 'e1', Running: false, ExitCode: 7, Pid: 0 }));
      });
    },
    { socketPath: join(directory, 'engine.sock') },
  );
  server.raw.on('upgrade', (request, socket: Duplex, head: Buffer) => {
    const length = Number(request.headers['content-length']);
    socket.unshift(head);
    const status = hasUpgrade ? '101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp' : '200 OK';
    socket.once('readable', () => {
      bodies[request.url ?? ''] = JSON.parse(String(socket.read(length)));
      socket.write(`HTTP/1.1 ${status}\r\n\r\n`);
      echo(socket);
    });
  });
});

/** Returns the input as output, and complains when it ends. */
function echo(socket: Duplex): void {
  const write = (stream: number, data: Buffer): void => {
    const header = Buffer.from([stream, 0, 0, 0, 0, 0, 0, 0]);
    header.writeUInt32BE(data.length, 4);
    socket.write(Buffer.concat([header, data]));
  };
  socket.on('data', (data: Buffer) => write(1, data));
  socket.on('end', () => {
    write(2, Buffer.from('no more input'));
    socket.end();
  });
}

async function execute(): Promise<RunningCommand> {
  const clock = new SystemClock();
  const target = { socketPath: join(directory, 'engine.sock') };
  const client = new EngineClient(() => ({ text: 'test', target, apiVersion: '1.41' }), { clock });
  const engine = new Engine(client, { clock });
  return execInContainer('c1', { command: ['cat'], hasTerminal: false }, { engine, clock });
}

async function readText(stream: Readable): Promise<string> {
  let text = '';
  for await (const chunk of stream) text += String(chunk);
  return text;
}

test.each([true, false])('connects input and output of a command; switched protocol: %s', async (upgrades) => {
  hasUpgrade = upgrades;
  const command = await execute();
  command.stdin.end('hello');
  await expect(Promise.all([readText(command.stdout), readText(command.stderr)])).resolves.toEqual([
    'hello',
    'no more input',
  ]);
  await expect(command.exitCode).resolves.toBe(7);
  await command.resize({ width: 80, height: 25 });
  expect(bodies).toMatchObject({
    '/v1.41/containers/c1/exec': { AttachStdin: true, Cmd: ['cat'], Tty: false },
    '/v1.41/exec/e1/start': { Detach: false, Tty: false },
  });
  expect(Object.keys(bodies)).toContain('/v1.41/exec/e1/resize?h=25&w=80');
});
