import { createTempDirectory, eventually, removeDirectory, writeFiles, type SeededRandom } from '@steppe/testing';
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

export interface FloodSettings {
  /** The beginning of the IDs of its jobs. */
  readonly id: string;
  readonly random: SeededRandom;
  readonly urls: readonly string[];
  /** The local addresses from which it connects. */
  readonly addresses: readonly string[];
  /** The part of the connections that register jobs. The others list. */
  readonly writeShare: number;
  readonly lastsMs: number;
  readonly namespace?: string;
  readonly token?: string;
  /** The file of the CA to trust. */
  readonly ca?: string;
}

export interface FloodDeps {
  /** Runs a module with Node.js where the servers can be reached. @returns its output */
  runModule(file: string): Promise<string>;
  /** Repeated while the flood lasts. @throws an `Error` if somebody else is not served */
  probe(): Promise<void>;
}

export interface FloodReport {
  readonly served: number;
  readonly refused: number;
  /** Requests whose callers gave up. */
  readonly abandoned: number;
  /** The longest time until the reply to a request began. */
  readonly longestWaitMs: number;
  readonly harms: readonly string[];
}

/** From each address to each server. Its limit of 100 also counts those whose end it has not yet seen. */
const CONNECTIONS = 64;
/** Servers let patient writers wait, and only refuse their flood if its callers give up. So every fourth one does. */
const HASTY_EVERY = 4;
const HASTY_MS = 1_000;
/** The others bear this much silence. */
const SILENCE_MS = 30_000;
const LISTS = ['jobs?meta=true', 'allocations?resources=true', 'evaluations?reverse=true'];

/**
 * Each connection repeats one request, and hardly waits after a refusal. A writer has one job, whose version counts the
 * writes that took effect. Its many groups make it costly, so that even a fast server falls behind.
 */
const FLOODER = `
  import { existsSync, readFileSync, writeFileSync } from 'node:fs';
  import { text as readText } from 'node:stream/consumers';
  import { finished } from 'node:stream/promises';
  import { setTimeout as pause } from 'node:timers/promises';
  const file = (name) => new URL(name, import.meta.url);
  const { callers, namespace = 'default', token = '', ca } = JSON.parse(readFileSync(file('settings.json')));
  const { Agent, request } = await import(ca === undefined ? 'node:http' : 'node:https');
  const [counts, harms, parent] = [{ served: 0, refused: 0, abandoned: 0, longestWaitMs: 0 }, new Set(), process.ppid];
  const send = ({ url, agent, list }, method, path, body, patienceMs) => new Promise((resolve, reject) => {
    const sentAt = performance.now();
    const signal = patienceMs && AbortSignal.timeout(patienceMs);
    const giveUp = () => resolve({ status: 'no answer', text: 'nothing arrived for ${SILENCE_MS} ms' });
    if (signal) signal.onabort = giveUp;
    const options = { method, agent, headers: { 'X-Nomad-Token': token }, signal, timeout: ${SILENCE_MS} };
    const read = (reply) => {
      counts.longestWaitMs = Math.max(counts.longestWaitMs, performance.now() - sentAt);
      return list && reply.statusCode === 200 ? finished(reply.resume()) : readText(reply);
    };
    const sent = request(url + '/v1/' + path + '&namespace=' + namespace, options, (reply) =>
      read(reply).then((text) => resolve({ status: reply.statusCode, text, wait: reply.headers['retry-after'] }), reject),
    );
    sent.on('timeout', () => { giveUp(); sent.destroy(); }).on('error', reject).end(JSON.stringify(body));
  }).catch((error) => ({ status: 'an error', text: String(error) }));
  async function insist(caller, method, path) {
    for (let left = 60; ; left -= 1) {
      const reply = await send(caller, method, path);
      if ([200, 404].includes(reply.status)) return reply;
      if (left === 0 || reply.status !== 429) return void harms.add('afterwards, a ' + method + ' got ' + reply.status);
      await pause(500);
    }
  }
  const Tasks = [{ Name: 't', Driver: 'exec', Config: { command: '/bin/true' } }];
  const TaskGroups = Array.from({ length: 20 }, (_, n) => ({ Name: 'g' + n, Count: 0, Tasks }));
  async function flood(caller) {
    const { id, list, localAddress, patienceMs } = caller;
    const agent = new Agent({ keepAlive: true, maxSockets: 1, localAddress, ca: ca && readFileSync(ca) });
    const { accepted, unsure } = Object.assign(caller, { agent, accepted: [], unsure: [] });
    for (let number = 0; !existsSync(file('stop')) && process.ppid === parent; number += 1) {
      const body = list ? undefined : { Job: { ID: id, Namespace: namespace, Meta: { number: String(number) }, TaskGroups } };
      const { status, text, wait } = await send(caller, list ? 'GET' : 'PUT', list ?? 'jobs?', body, patienceMs);
      if (status === 200) {
        if ((counts.served += 1) === 1) writeFileSync(file('started'), '');
        accepted.push(number);
        continue;
      }
      if (status === 429 && Number(wait) > 0) counts.refused += 1;
      else {
        unsure.push(number);
        if (status === 'no answer' && patienceMs) counts.abandoned += 1;
        else harms.add((list ? 'a list' : 'a write') + ' got ' + status + ': ' + text.slice(0, 200));
      }
      await pause(50);
    }
  }
  async function checkAndPurge(caller) {
    const { id, accepted, unsure } = caller;
    const reply = await insist(caller, 'GET', 'job/' + id + '?');
    if (reply === undefined) return;
    const job = reply.status === 200 ? JSON.parse(reply.text) : undefined;
    const [writes, last] = job ? [job.Version + 1, Number(job.Meta.number)] : [0, undefined];
    const isCountRight = writes >= accepted.length && writes <= accepted.length + unsure.length;
    if (!isCountRight || ![accepted.at(-1), ...unsure].includes(last))
      harms.add(id + ' has had ' + writes + ' writes up to number ' + last + ', of ' + JSON.stringify({ accepted, unsure }));
    if (job) await insist(caller, 'DELETE', 'job/' + id + '?purge=true');
  }
  await Promise.all(callers.map(flood));
  const writers = callers.filter(({ list }) => !list).values();
  await Promise.all(Array.from({ length: 16 }, async () => { for (const caller of writers) await checkAndPurge(caller); }));
  console.log(JSON.stringify({ ...counts, harms: [...harms].slice(0, 10) }));`;

/**
 * Floods servers from another process, and then purges its jobs. A patient caller must be served, or get 429 with
 * `Retry-After`. Each accepted write must have an effect, and no refused one.
 */
export async function flood(settings: FloodSettings, deps: FloodDeps): Promise<FloodReport> {
  const { id, random, urls, addresses, writeShare, lastsMs, namespace, token, ca } = settings;
  const callers = urls
    .flatMap((url) =>
      addresses.flatMap((localAddress) => Array.from({ length: CONNECTIONS }, () => ({ url, localAddress }))),
    )
    .map((ends, n) => ({
      ...ends,
      id: `${id}-${n}`,
      patienceMs: n % HASTY_EVERY === 0 ? HASTY_MS : undefined,
      list: random.next() < writeShare ? undefined : LISTS[Math.floor(random.next() * LISTS.length)],
    }));
  const directory = writeFiles(createTempDirectory(), {
    'flooder.mjs': FLOODER,
    'settings.json': JSON.stringify({ callers, namespace, token, ca }),
  });
  const watch = async (): Promise<void> => {
    await eventually(() => assert.ok(existsSync(join(directory, 'started')), 'no request of the flood was served'));
    for (const endAt = performance.now() + lastsMs; performance.now() < endAt; ) await deps.probe();
  };
  const watching = watch()
    .then(
      () => [],
      (error: unknown) => [String(error)],
    )
    .finally(() => writeFiles(directory, { stop: '' }));
  const [output, harms] = await Promise.all([deps.runModule(join(directory, 'flooder.mjs')), watching]);
  removeDirectory(directory);
  const report = JSON.parse(output) as FloodReport;
  return { ...report, harms: [...harms, ...report.harms] };
}
