import { afterEach, expect, test } from '@jest/globals';
import { eventually, RecordingLogger, SimClock } from '@steppe/testing';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { dockerDriver } from '../docker-driver.js';
import { podmanDriver } from '../podman/podman-driver.js';
import { DriverUnderTest } from '../testing/driver-under-test.js';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

/** A server that sends the same text for every request. @returns its address */
async function serve(answer: (socket: Socket) => void): Promise<string> {
  const server = createServer((socket) => socket.on('error', () => undefined).once('data', () => answer(socket)));
  servers.push(server);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const http = (status: number, body: string): string => `HTTP/1.0 ${status} X\r\n\r\n${body}`;

test.each([
  ['tcp', 'SSH-2.0-OpenSSH_9.2p1\r\n', 'not a container engine: the response is not HTTP'],
  ['tcp', http(200, '<html>Welcome</html>'), 'not a container engine: it reports no version'],
  ['tcp', http(404, '<html>Not Found</html>'), 'not a container engine: it responds with status 404'],
  ['tcp', http(403, '<html>Forbidden</html>'), 'status 403'],
  ['tcp', http(400, 'Client sent an HTTP request to an HTTPS server.\n'), 'the engine needs TLS'],
  ['tcp', '', 'the connection was closed'],
  ['https', http(400, 'Bad Request'), 'the endpoint does not use TLS'],
])('the cause of a failed check is in the health, and in the log once (%s, %j)', async (scheme, answer, cause) => {
  const endpoint = `${scheme}://${await serve((socket) => socket.end(answer))}`;
  const logger = new RecordingLogger();
  const driver = dockerDriver({ config: { endpoint }, environment: {} }, { clock: new SimClock(), logger });
  for (let round = 0; round < 3; round += 1)
    expect(await driver.fingerprint()).toMatchObject({
      healthy: false,
      healthDescription: expect.stringContaining(cause),
    });
  expect(logger.lines).toMatchObject([{ level: 'warn', fields: { error: expect.stringContaining(cause) } }]);
});

test('an engine that hangs is reported with the call', async () => {
  const sockets: Socket[] = [];
  const endpoint = `tcp://${await serve((socket) => sockets.push(socket))}`;
  const clock = new SimClock();
  const checked = dockerDriver(
    { config: { endpoint }, environment: {} },
    { clock, logger: new RecordingLogger() },
  ).fingerprint();
  await eventually(() => expect(sockets).toHaveLength(1));
  await clock.advance(4_000);
  expect((await checked).healthDescription).toContain(`${endpoint}: the engine did not respond in time: GET /_ping`);
});

test('a missing socket is a warning only if the configuration names it', async () => {
  const endpoint = 'unix:///nonexistent/podman.sock';
  const logger = new RecordingLogger();
  const deps = { clock: new SimClock(), logger };
  await podmanDriver({ config: {}, environment: { CONTAINER_HOST: endpoint } }, deps).fingerprint();
  await podmanDriver({ config: { socket_path: endpoint }, environment: {} }, deps).fingerprint();
  const cause = `${endpoint}: the socket does not exist`;
  expect(logger.lines).toMatchObject([
    { level: 'info', fields: { reason: cause } },
    { level: 'warn', fields: { error: cause } },
  ]);
});

test('a cause is logged again after the engine has been healthy', async () => {
  const subject = await new DriverUnderTest().configure('docker');
  const failure = { status: 500, answer: { message: 'no space left' } };
  subject.engine.plan('GET /version', failure, failure, { status: 200 }, failure);
  for (let round = 0; round < 5; round += 1) await subject.driver.fingerprint();
  await subject.close();
  expect(subject.logger.messages('warn')).toHaveLength(2);
});

test('a container waits for the details that the checks have not got', async () => {
  const subject = await new DriverUnderTest().configure('docker');
  const info = { BuildahVersion: '1.28.2', CgroupVersion: '1', Rootless: true };
  subject.engine.plan('GET /info', { status: 500 }, { status: 200, answer: info });
  await subject.driver.fingerprint();
  await subject.start();
  await subject.close();
  expect(subject.events).toEqual(['the container engine cannot enforce memory, cpu, pids_limit; it runs rootless']);
});
