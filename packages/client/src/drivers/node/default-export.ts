import { errorMonitor, getEventListeners, type EventEmitter } from 'node:events';
import type { Server as HttpServer } from 'node:http';
import { Server, type AddressInfo } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { isMainThread } from 'node:worker_threads';
import type { TaskContext } from './module-task.js';

/** A default export that the driver calls. */
export type TaskFunction = (context: TaskContext) => unknown;

/** What the driver needs of an Express app. */
export interface App {
  listen(port: number): HttpServer;
}

const IDLE_CHECK_MS = 50;
export const STOP_SIGNALS: readonly NodeJS.Signals[] = isMainThread
  ? ['SIGINT', 'SIGTERM']
  : ['SIGINT', 'SIGTERM', 'SIGQUIT'];

const openServers = new Set<Server>();
let hasListened = false;
let hasTakenPort = false;
const servedHandlers = new WeakSet<object>();
let beforeListen: ((server: Server, address: unknown) => void) | undefined;

/** Whether the program has called `listen` on any server since {@link watchServers}. */
export const hasServer = (): boolean => hasListened;

/** The TCP addresses on which the program listens now. */
export const listeningAddresses = (): readonly AddressInfo[] =>
  [...openServers]
    .map((server) => server.address())
    .filter((address) => typeof address === 'object' && address !== null);

/** Whether the program has passed an app or a function to one of its servers. */
export const isServed = (handler: object): boolean => servedHandlers.has(handler);

/** Whether the task has a port on which the program has not listened. */
export const hasFreePort = (): boolean => !hasTakenPort && typeof taskPort() === 'number';

const portOf = (address: unknown): number =>
  Number(typeof address === 'object' ? propertyOf(address, 'port') : address);

/** Observes the calls of `listen`. */
export function watchServers(): void {
  // oxlint-disable-next-line typescript/unbound-method -- the proxy passes the server on
  Server.prototype.listen = new Proxy(Server.prototype.listen, {
    apply: (listen, server: Server, args: unknown[]): unknown => {
      hasListened = true;
      hasTakenPort ||= portOf(args[0]) === taskPort();
      for (const handler of server.listeners('request')) servedHandlers.add(handler);
      trackServer(server);
      beforeListen?.(server, args[0]);
      return Reflect.apply(listen, server, args);
    },
  });
}

function trackServer(server: Server): void {
  if (openServers.has(server)) return;
  openServers.add(server);
  const emitter: EventEmitter = server;
  const forget = (): void => {
    if (server.listening) return;
    openServers.delete(server);
    emitter.off('close', forget).off(errorMonitor, forget);
  };
  emitter.on('close', forget).on(errorMonitor, forget);
}

/** Reads a property of any value, also of a function. */
export const propertyOf = (value: unknown, name: string): unknown => Reflect.get(new Object(value), name);

/** Whether a value is an Express app. */
export const isApp = (value: unknown): value is App =>
  ['listen', 'handle'].every((name) => typeof propertyOf(value, name) === 'function');

/**
 * Calls the module's default function, and aborts its signal when the task is stopped.
 * @param onReturn - called when the function returns, with whether the task now ends although nobody has stopped it
 */
export async function callFunction(main: TaskFunction, onReturn: (isEnding: boolean) => void): Promise<void> {
  const ending = new AbortController();
  const { signal } = ending;
  const abort = (name: NodeJS.Signals): void => ending.abort(new Error(`the task was asked to stop: ${name}`));
  for (const name of STOP_SIGNALS) process.on(name, abort);
  try {
    await main(contextOf(signal));
  } catch (error) {
    if (!signal.aborted || ![error, propertyOf(error, 'cause')].includes(signal.reason)) throw error;
  }
  // A server that the function has just closed emits `close` on the next tick.
  await nextTurn();
  const isEnding = openServers.size === 0;
  onReturn(isEnding && !signal.aborted);
  if (signal.aborted || isEnding) exitAfterOutput();
  else if (getEventListeners(signal, 'abort').length === 0) for (const name of STOP_SIGNALS) process.off(name, abort);
}

function contextOf(signal: AbortSignal): TaskContext {
  const { env } = process;
  return {
    signal,
    args: process.argv.slice(2),
    env,
    allocation: {
      id: env['NOMAD_ALLOC_ID'] ?? '',
      name: env['NOMAD_ALLOC_NAME'] ?? '',
      index: Number(env['NOMAD_ALLOC_INDEX'] ?? 0),
      job: env['NOMAD_JOB_ID'] ?? '',
      group: env['NOMAD_GROUP_NAME'] ?? '',
      task: env['NOMAD_TASK_NAME'] ?? '',
      namespace: env['NOMAD_NAMESPACE'] ?? '',
    },
  };
}

/** Serves an app on the task's port until the task is stopped. */
export function serveApp(app: App): void {
  const port = taskPort();
  if (typeof port === 'string') {
    process.stderr.write(`The default export is an Express app that does not listen, and ${port}.\n`);
    exitAfterOutput(1);
    return;
  }
  const server = app.listen(port);
  const stop = (signal: NodeJS.Signals): void => {
    if (!server.listening) return;
    // A program with a handler of its own decides when it has finished.
    server.close(process.listenerCount(signal) > 1 ? undefined : () => exitAfterOutput());
    setInterval(() => server.closeIdleConnections(), IDLE_CHECK_MS).unref();
  };
  for (const signal of STOP_SIGNALS) process.prependListener(signal, stop);
  // If the program listens after all, it takes over.
  beforeListen = (own, address) => {
    const handlers: unknown[] = own.listeners('request');
    if (portOf(address) !== port && !handlers.includes(app)) return;
    for (const signal of STOP_SIGNALS) process.off(signal, stop);
    server.close();
  };
}

/** The port of an exported app, or the reason why there is none. */
export function taskPort(): number | string {
  const { env } = process;
  const names = env['PORT'] ? ['PORT'] : Object.keys(env).filter((name) => name.startsWith('NOMAD_PORT_'));
  const [text, ...others] = new Set(names.map((name) => env[name]));
  if (text === undefined) return 'the task has no port: add one to the network of its group, or set PORT';
  if (others.length > 0) return `the task has several ports: set PORT to one of ${names.join(', ')}`;
  const port = Number(text);
  return Number.isInteger(port) && port > 0 && port < 65_536 ? port : `${names[0]} is not a port: "${text}"`;
}

/** Ends the task without losing buffered output. */
export function exitAfterOutput(code?: number): void {
  const flushed = [process.stdout, process.stderr]
    .filter((stream) => stream.writable)
    .map(
      (stream) =>
        new Promise((resolve) => {
          stream.write('', resolve);
        }),
    );
  // Node.js reports unhandled rejections before the next turn.
  void Promise.all(flushed).then(() => setImmediate(() => process.exit(code ?? process.exitCode)));
}
