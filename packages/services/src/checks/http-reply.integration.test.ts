import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory, programOnPath, skipUnless } from '@steppe/testing';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { exampleCheck } from '../testing/example-check.js';
import { runHttpCheck } from './http-check.js';
import { HttpReplyReader } from './http-reply.js';

/** With the status that Go's client reports; 0 if it refuses the response. */
const REPLIES: readonly (readonly [name: string, text: string, status: number, output?: string])[] = [
  ['lines that end in LF', 'HTTP/1.1 200 OK\nContent-Type: text/plain\n\nok\n', 200],
  ['mixed line ends', 'HTTP/1.0 503 Busy\r\nA: b\n\r\nlater', 503, 'later'],
  ['no reason', 'HTTP/1.1 204\n\n', 204, ''],
  ['spaces before the status', 'HTTP/1.1   200 OK\r\n\r\n', 200],
  ['another version', 'HTTP/2.0 200 OK\r\n\r\n', 200],
  ['a folded header', 'HTTP/1.1 500 x\r\nContent-Length:\r\n\t2\r\n\r\nnope', 500, 'no'],
  ['spaces in header names', 'HTTP/1.1 200 OK\r\nX Powered By : sh\r\n\r\n', 200],
  ['a header that is not ASCII', 'HTTP/1.1 200 OK\r\nX: \u00e9\u20ac\r\n\r\n', 200],
  ['a repeated length', 'HTTP/1.1 404 x\r\nContent-Length: 2\r\nContent-Length: 2\r\n\r\nno', 404, 'no'],
  [
    'a length and chunks',
    'HTTP/1.1 500 x\r\nContent-Length: 1\r\nTransfer-Encoding: Chunked\r\n\r\n2;a=b\r\nno\r\n2 \r\npe\r\n0\r\n\r\n',
    500,
    'nope',
  ],
  ['chunks announced by HTTP/1.0', 'HTTP/1.0 500 x\r\nTransfer-Encoding: chunked\r\n\r\nplain', 500, 'plain'],
  ['informational responses', 'HTTP/1.1 100 Continue\n\nHTTP/1.1 103 Hints\nLink: x\n\nHTTP/1.1 200 OK\n\n', 200],
  ['a switch of protocols', 'HTTP/1.1 101 Switching\r\nUpgrade: websocket\r\n\r\n', 101, ''],
  ['large headers', `HTTP/1.1 200 OK\r\nX: ${'x'.repeat(100_000)}\r\n\r\n`, 200],
  ['a body that is too long', 'HTTP/1.1 202 x\r\nContent-Length: 2\r\n\r\nok\n', 202, 'ok'],
  ['a body that is too short', 'HTTP/1.1 202 x\r\nContent-Length: 9\r\n\r\nok', 202],
  ['a redirect without a location', 'HTTP/1.1 302 Found\r\n\r\nhere', 302, 'here'],
  ['nothing', '', 0],
  ['no status line', 'ok\n', 0],
  ['a short status', 'HTTP/1.1 20 OK\r\n\r\n', 0],
  ['headers without an end', 'HTTP/1.1 200 OK\n', 0],
  ['a body in place of a header', 'HTTP/1.1 200 OK\nok\n\n', 0],
  ['an indented first header', 'HTTP/1.1 200 OK\r\n A: b\r\n\r\n', 0],
  ['a control character', 'HTTP/1.1 200 OK\r\nA: \u0001\r\n\r\n', 0],
  ['different lengths', 'HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nok', 0],
  ['a length that is no number', 'HTTP/1.1 200 OK\r\nContent-Length: two\r\n\r\nok', 0],
  ['an unknown encoding', 'HTTP/1.1 200 OK\r\nTransfer-Encoding: gzip\r\n\r\n', 0],
];

const server = createServer((socket) => {
  socket.on('error', () => undefined);
  socket.once('data', (request) => socket.end(REPLIES[Number(/\d+/.exec(String(request))?.[0])]?.[1] ?? ''));
});
const port = (): number => (server.address() as AddressInfo).port;
beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'));
afterAll(() => void server.close());

test.each(REPLIES.map(([name, , status, output], index) => ({ name, status, output, index })))(
  'a check reads a response with $name',
  async ({ status, output, index }) => {
    const target = { host: '127.0.0.1', port: port(), signal: new AbortController().signal };
    expect(await runHttpCheck(exampleCheck({ Type: 'http', Path: `/${index}` }), target)).toMatchObject({
      status: status > 0 && status < 400 ? 'success' : 'failure',
      statusCode: status,
      ...(output !== undefined && { output }),
    });
  },
);

test('a response may arrive one byte at a time', () => {
  for (const [, text, status, output] of REPLIES.filter((reply) => reply[2] > 0)) {
    const reader = new HttpReplyReader('GET');
    const early = [...Buffer.from(text)].flatMap((byte) => reader.push(Buffer.of(byte)) ?? []);
    expect(early[0] ?? reader.end()).toMatchObject({ status, ...(output !== undefined && { output }) });
  }
});

test.each(['X: y\n', 'x', '\nHTTP/1.1 100\n'])('a check refuses more than 1 MiB of %j as headers', (part) => {
  const text = `HTTP/1.1 100\n${part.repeat(2 ** 20 / part.length + 1)}`;
  expect(() => new HttpReplyReader('GET').push(Buffer.from(text))).toThrow('larger than 1 MiB');
});

const GO_CLIENT = `package main
import ("fmt"; "net/http"; "os")
func main() {
  client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
  for _, url := range os.Args[1:] {
    if reply, err := client.Get(url); err != nil { fmt.Println(0) } else { fmt.Println(reply.StatusCode) }
  }
}`;

const hasGo = process.env['STEPPE_TEST_GO'] === '1' && programOnPath('go') !== undefined;

skipUnless(
  test,
  hasGo,
  'STEPPE_TEST_GO is not set',
)("Go's client reports the same statuses", async () => {
  const directory = createTempDirectory();
  writeFileSync(join(directory, 'main.go'), GO_CLIENT);
  const urls = REPLIES.map((_, index) => `http://127.0.0.1:${port()}/${index}`);
  const { stdout } = await promisify(execFile)('go', ['run', 'main.go', ...urls], { cwd: directory });
  const statuses = stdout.trim().split('\n').map(Number);
  expect(REPLIES.map(([name], index) => [name, statuses[index]])).toEqual(
    REPLIES.map(([name, , status]) => [name, status]),
  );
});
