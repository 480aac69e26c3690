// Prints what a program can see of timers, sockets and steps. With an argument they are tracked, which must change nothing.
import { createSocket } from 'node:dgram';
import { once, type EventEmitter } from 'node:events';
import { connect, createServer, Server, Socket, type AddressInfo } from 'node:net';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { inspect, promisify } from 'node:util';
import { createProfiler, trackOrigins, trackStep } from '../index.js';

const print = (line: string): void => void process.stdout.write(`${line}\n`);
const isTracked = process.argv.length > 2;
const globals = Object.keys(globalThis);
const { stackTraceLimit } = Error;
const formatter = (): string => 'our own format';
Error.prepareStackTrace = formatter;
if (isTracked) trackOrigins();
process.on('warning', ({ message }) => print(`warning ${message}`));

const show = (...values: unknown[]): void => print(inspect(values, { depth: 3 }));
const fieldsOf = (object: object): unknown[] =>
  Reflect.ownKeys(object).map((key) => [key, { ...Reflect.getOwnPropertyDescriptor(object, key), value: 0 }]);
const listenersOf = (emitter: EventEmitter): unknown[] =>
  emitter.eventNames().map((name) => [name, emitter.listenerCount(name)]);
const watched = new Map<string, WeakRef<object>>();
const watch = <T extends object>(name: string, value: T): T => (watched.set(name, new WeakRef(value)), value);

async function useTimers(): Promise<void> {
  const timer = watch(
    'cleared timer',
    setTimeout(
      watch('callback', function cleared() {}),
      1e6,
    ),
  );
  show(fieldsOf(timer), timer.hasRef(), timer.unref().hasRef(), timer.refresh() === timer);
  clearTimeout(Number(timer));
  const calls: unknown[] = [];
  await new Promise<void>((resolve) => {
    const tick = (word: string): void => {
      if (calls.push(word) < 3) return;
      clearInterval(interval);
      resolve();
    };
    const interval = watch('ended interval', setInterval(tick, 1, 'tick'));
  });
  const aborted = await sleep(1e6, 0, { signal: AbortSignal.timeout(1) }).catch(({ name }: Error) => name);
  show(calls, aborted, await promisify(setTimeout)(1, 'value'));
}

async function useSockets(): Promise<void> {
  const server = watch(
    'closed server',
    createServer((socket) => socket.pipe(socket)),
  ).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const [taken] = (await once(createServer().listen(port, '127.0.0.1'), 'error')) as [{ code: string }];
  const invalid = await (async () => connect(-1))().catch(({ code }: { code: string }) => code);
  const socket = watch('closed socket', connect(port, '127.0.0.1'));
  const udp = watch('closed UDP socket', createSocket('udp4')).bind(0, '127.0.0.1');
  await Promise.all([once(socket, 'connect'), once(udp, 'listening')]);
  const profiler = createProfiler({ stallThresholdMs: 0 });
  await profiler.lookup('goroutine');
  await profiler.close();
  show(taken.code, invalid, [server, socket, udp].map(listenersOf), [server, socket, udp].map(fieldsOf));
  show(String(await once(socket.end('echo'), 'data')));
  await Promise.all([once(socket, 'close'), once(server.close(), 'close'), once(udp.close(), 'close')]);
}

async function useSteps(): Promise<void> {
  const run = <T>(step: () => Promise<T>): Promise<T> => (isTracked ? trackStep('step', step) : step());
  show(await run(async () => (await setImmediate(), watch('result of a step', { port: 80 }))));
  void run(() => Promise.reject(new Error('nobody waits')));
  show(await once(process, 'unhandledRejection').then(([error]) => (error as Error).message));
}

const stillOpen = watch('creator of an open timer', { create: () => setInterval(show, 1e6) }).create();
await useTimers();
await useSockets();
await useSteps();
for (const method of [Reflect.get(Socket.prototype, 'connect'), Reflect.get(Server.prototype, 'listen')]) {
  show(method.name, method.length);
}
show(Object.keys(globalThis).length - globals.length, Error.stackTraceLimit - stackTraceLimit, new Error('x').stack);
for (let round = 0; round < 5; round += 1) {
  await sleep(1);
  globalThis.gc?.();
}
const retained = [...watched].filter(([, reference]) => reference.deref() !== undefined);
print(`retained: ${retained.map(([name]) => name).join(', ') || 'none'}`);
clearInterval(stillOpen);
