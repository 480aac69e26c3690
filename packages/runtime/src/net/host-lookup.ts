import dns, { type LookupAddress, type LookupOptions } from 'node:dns';
import { existsSync } from 'node:fs';
import { isIP, type LookupFunction } from 'node:net';
import { SystemClock } from '../clock/system-clock.js';
import { captureProgram } from '../program/capture-program.js';
import { withoutServiceVariables } from '../program/service-variables.js';
import { raceDeadline } from '../waiting/abort-scope.js';
import { FairSemaphore } from '../waiting/fair-semaphore.js';

type Addresses = readonly LookupAddress[];
type Query = Pick<LookupOptions, 'family' | 'hints'>;

/** Above the time in which the C library gives up on three name servers. */
const TIMEOUT_MS = 60_000;
/** How long a lookup waits for the thread before it gets a process. */
const PATIENCE_MS = 500;
const SHELL = '/bin/sh';
const clock = new SystemClock();

const outstanding = new Map<string, Promise<Addresses>>();
/** The names that threads are looking up. */
const inThreads = new Set<{ readonly name: string }>();
const thread = new FairSemaphore([1]);
/** Shared fairly among domains, so that a job with many names that hang leaves room for the others. */
const processes = new FairSemaphore([64, 16]);

/**
 * Resolves a name as the system does. Callers share a lookup of the same name. Lookups hold at most one thread of the
 * pool, and a name that hangs delays the others only briefly.
 */
export function lookUpHost(name: string, { family = 0, hints = 0 }: Query = {}): Promise<Addresses> {
  if (isIP(name) !== 0) return Promise.resolve([{ address: name, family: isIP(name) }]);
  const key = `${family} ${hints} ${name}`;
  const deadline = { clock, timeoutMs: TIMEOUT_MS, reason: () => lookupError('EAI_AGAIN', name) };
  const lookup =
    outstanding.get(key) ??
    raceDeadline(deadline, (signal) => resolve(name, { family, hints }, signal)).finally(() => outstanding.delete(key));
  outstanding.set(key, lookup);
  return lookup;
}

/** {@link lookUpHost} as the option `lookup` of a connection. */
export const sharedLookup: LookupFunction = (name, options, callback) => {
  const answer = (addresses: Addresses): void => {
    const { address = '', family } = addresses[0] ?? {};
    if (options.all === true) process.nextTick(callback, null, [...addresses]);
    else process.nextTick(callback, null, address, family);
  };
  // Each connection adds its own fields to the error.
  lookUpHost(name, options).then(answer, (error: Error) =>
    process.nextTick(callback, Object.assign(new Error(error.message), error)),
  );
};

/**
 * Node.js exits only once its threads have finished their lookups, which can take minutes. Call this before a process ends.
 * Where `execve` exists, the process then becomes a shell that exits with the same code.
 * @returns the names that still delay the exit
 */
export function abandonLookups(process: NodeJS.Process): readonly string[] {
  const { execve } = process as { readonly execve?: (file: string, args: readonly string[]) => never };
  if (inThreads.size === 0) return [];
  if (execve === undefined || !existsSync(SHELL)) return Array.from(inThreads, ({ name }) => name);
  process.once('exit', (code) => void (inThreads.size > 0 && execve(SHELL, ['sh', '-c', `exit ${code}`])));
  return [];
}

async function resolve(name: string, query: Query, signal: AbortSignal): Promise<Addresses> {
  const inThread = await raceDeadline({ clock, timeoutMs: PATIENCE_MS }, (patience, scope) => {
    const run = (): Promise<Addresses> => {
      scope.clearDeadline();
      return askThread(name, query);
    };
    return thread.run([], run, patience);
  }).catch((error: Error) => (error.name === 'TimeoutError' ? undefined : Promise.reject(error)));
  const domain = name.split('.').slice(-2).join('.');
  return inThread ?? processes.run([domain], () => askProgram(name, query, signal), signal);
}

/** Through the module's object, because monitoring libraries replace the function. */
const askThread = (name: string, query: Query): Promise<Addresses> =>
  new Promise((resolve, reject) => {
    const lookup = { name };
    dns.lookup(name, { ...query, all: true }, (error, addresses) => {
      inThreads.delete(lookup);
      if (error) reject(error);
      else resolve(addresses);
    });
    inThreads.add(lookup);
  });

async function askProgram(name: string, query: Query, signal: AbortSignal): Promise<Addresses> {
  const options = { env: withoutServiceVariables(), timeoutMs: Number.POSITIVE_INFINITY, signal };
  const result = await captureProgram('getent', ['ahosts', '--', name], options).catch(() => undefined);
  signal.throwIfAborted();
  // Without the program, libuv still keeps half of its threads for other work.
  if (result === undefined || (result.code !== 0 && result.code !== 2)) return askThread(name, query);
  const wanted = Number(`${query.family}`.at(-1));
  const found = result.stdout.toString().match(/^\S+/gm) ?? [];
  const addresses = Array.from(new Set(found), (address) => ({ address, family: isIP(address) })).filter(
    ({ family }) => family !== 0 && [0, family].includes(wanted),
  );
  if (addresses.length === 0) throw lookupError('ENOTFOUND', name);
  return addresses;
}

const lookupError = (code: string, hostname: string): Error =>
  Object.assign(new Error(`getaddrinfo ${code} ${hostname}`), { code, syscall: 'getaddrinfo', hostname });
