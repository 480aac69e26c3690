// Leaks timers and sockets, hangs in steps, and prints its goroutine profile. A comment marks each line to be found.
import { createSocket } from 'node:dgram';
import { EventEmitter, once } from 'node:events';
import { get } from 'node:http';
import { createServer, type AddressInfo } from 'node:net';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { createProfiler, trackOrigins, trackStep } from '../index.js';

const HOUR_MS = 3_600_000;
const pending = new Promise(() => undefined);

const movedOn = new EventEmitter();

trackOrigins();
const profiler = createProfiler();

function leakIntervals(): void {
  for (let i = 0; i < 5_000; i += 1) setInterval(function poll() {}, HOUR_MS); // leakIntervals
}

function leakSleeps(): void {
  for (let i = 0; i < 20; i += 1) void sleep(HOUR_MS + 1); // leakSleeps
}

function clearTimers(): void {
  for (let i = 0; i < 5_000; i += 1) clearTimeout(setTimeout(() => undefined, HOUR_MS + 2));
}

function leakRequests(port: number): void {
  for (let i = 0; i < 30; i += 1) get({ host: '127.0.0.1', port }); // leakRequests
}

function listen() {
  return createServer().listen(0, '127.0.0.1'); // listen
}

function bind() {
  return createSocket('udp4').bind(0, '127.0.0.1'); // bind
}

/** Creates more promises than are followed, while one that was followed is still pending. */
// biome-ignore format: the marker must stay on the first line
async function moveOn(): Promise<void> { // moveOn
  const passing = sleep(1);
  for (let i = 0; i < 2_000; i += 1) void Promise.resolve();
  await passing;
  movedOn.emit('done');
  await pending;
}

async function waitForLicense(): Promise<void> {
  await setImmediate();
  await new Promise(() => undefined); // waitForLicense
}

async function pollInBackground(): Promise<void> {
  for (let i = 0; i < 5; i += 1) await setImmediate();
  await new Promise(() => undefined);
}

async function startLate(): Promise<void> {
  void pollInBackground();
  await setImmediate();
  await waitForLicense();
}

async function awaitShared(): Promise<void> {
  await pending; // awaitShared
}

const neverSettle = (): Promise<void> => new Promise(() => undefined); // neverSettle

clearTimers();
leakIntervals();
leakSleeps();
const [server, closed] = [listen(), listen()];
await Promise.all([once(server, 'listening'), once(closed, 'listening')]);
await once(closed.close(), 'close');
const [, closedUdp] = [bind(), bind()];
await once(closedUdp, 'listening');
closedUdp.close();
leakRequests((server.address() as AddressInfo).port);
await new Promise<void>((resolve) => {
  let left = 30;
  server.on('connection', () => (left -= 1) === 0 && resolve());
});
void trackStep('step moveOn', moveOn);
await once(movedOn, 'done');
for (const step of [startLate, awaitShared, neverSettle]) void trackStep(`step ${step.name}`, step);
await trackStep('step that ends', async () => {
  for (let i = 0; i < 10; i += 1) await setImmediate();
});
const { bytes } = await profiler.lookup('goroutine');
process.stdout.write(Buffer.from(bytes).toString('base64'), () => process.exit(0));
