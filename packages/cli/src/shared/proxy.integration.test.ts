import { expect, test } from '@jest/globals';
import { closedPort, MockServer } from '@steppe/testing';
import type { IncomingMessage } from 'node:http';
import { createServer as createTcpServer, type AddressInfo } from 'node:net';
import { runInMemory, startScriptedAgent } from '../testing/scripted-agent.js';

/** A proxy that records requests and does not forward them. */
async function startProxy(seen: string[]): Promise<string> {
  const note = ({ method, url, headers }: IncomingMessage) =>
    seen.push(`${method} ${url} ${headers['proxy-authorization'] ?? ''}`.trimEnd());
  const server = await MockServer.start((request, response) => {
    note(request);
    response.end('[]');
  });
  server.raw.on('connect', (request, socket) => {
    note(request);
    socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
  });
  return `127.0.0.1:${server.port}`;
}

test('sends requests through the proxy, with its credentials and the path of the address', async () => {
  const seen: string[] = [];
  const environment = {
    HTTP_PROXY: `http://me:secret@${await startProxy(seen)}`,
    NOMAD_ADDR: 'http://gateway.test/nomad/',
  };
  expect(await runInMemory(['job', 'status'], '', { environment })).toMatchObject({ code: 0, error: '' });
  expect(seen).toEqual([`GET http://gateway.test/nomad/v1/jobs Basic ${btoa('me:secret')}`]);
});

test('sends HTTPS requests through a tunnel', async () => {
  const seen: string[] = [];
  const environment = { https_proxy: await startProxy(seen), NOMAD_ADDR: 'https://gateway.test' };
  const { code, error } = await runInMemory(['job', 'status'], '', { environment });
  expect([code, seen]).toEqual([1, ['CONNECT gateway.test:443']]);
  expect(error).toContain('403');
});

test('lets a SOCKS proxy resolve the host name', async () => {
  const asked: string[] = [];
  const server = createTcpServer((socket) => {
    socket.once('data', () => {
      socket.write(Buffer.from([5, 0]));
      socket.once('data', (request) => {
        asked.push(request.subarray(5, 5 + (request[4] ?? 0)).toString());
        // General SOCKS failure.
        socket.end(Buffer.from([5, 1, 0, 1, 0, 0, 0, 0, 0, 0]));
      });
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const environment = { HTTP_PROXY: `socks5://127.0.0.1:${port}`, NOMAD_ADDR: 'http://gateway.test' };
  const { code } = await runInMemory(['job', 'status'], '', { environment }).finally(() => server.close());
  expect(code).toBe(1);
  expect(asked).toEqual(['gateway.test']);
});

test('names a proxy that refuses the connection', async () => {
  const address = await closedPort();
  const environment = { HTTP_PROXY: `http://me:secret@${address}`, NOMAD_ADDR: 'http://gateway.test' };
  const { error } = await runInMemory(['job', 'status'], '', { environment });
  expect(error).toBe(
    `Error querying jobs: Get "http://gateway.test/v1/jobs": through the proxy ${address}: dial tcp ${address}: connect: connection refused\n`,
  );
});

test('prefixes requests with the path of the address', async () => {
  const agent = await startScriptedAgent({ 'GET /nomad/v1/jobs': [] });
  try {
    expect(await agent.run('job status', [`-address=${agent.address}/nomad`])).toMatchObject({ code: 0 });
  } finally {
    await agent.stop();
  }
});
