// The program of a `Flood`. Its argument is the settings as JSON.
import { ownLoopbackHost } from '@steppe/testing';
import { Agent } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { call, type Outcome } from '../http-call.js';
import { PATIENCE_MS, type FloodSettings, type FloodTally } from './flood.js';
import { RawCallers } from './raw-callers.js';

/** A quarter of the default limit, because a busy server notices late that a caller has left. */
const CONNECTIONS_PER_ADDRESS = 25;
const TICK_MS = 10;
/** A load that has fallen behind still reads its replies between its requests. */
const MAX_PER_TICK = 500;
const AFTER_FAILURE_MS = 1_000;
/** The callers close idle connections before the servers do, so that no request meets a closing one. */
const IDLE_MS = 5_000;

const { urls, token, path, body, seconds, pace } = JSON.parse(process.argv[2] ?? '') as FloodSettings;
const mostOpen = 'rate' in pace ? (pace.rate * PATIENCE_MS) / 1_000 : pace.connections;
const addresses = Array.from({ length: Math.ceil(mostOpen / urls.length / CONNECTIONS_PER_ADDRESS) }, ownLoopbackHost);
const agent = new Agent({ keepAlive: true, timeout: IDLE_MS });
const writers = urls.map((url) => new RawCallers({ url, token, addresses, withinMs: PATIENCE_MS }));
const tally: FloodTally = { sent: 0, accepted: 0, refusalsMs: [], connectionRefusals: 0, failures: {} };
let open = 0;

/** @param caller - chooses the server, and the address of a read */
function ask(caller: number): Promise<Outcome> {
  const numbered = (text: string): string => text.replaceAll('{n}', `${tally.sent}`);
  const writer = writers[caller % urls.length];
  if (body !== undefined && writer !== undefined) return writer.put(path, numbered(body));
  return call(`${urls[caller % urls.length]}${numbered(path)}`, {
    token,
    agent,
    localAddress: addresses[Math.floor(caller / urls.length) % addresses.length] ?? '',
    withinMs: PATIENCE_MS,
    reading: 'drop',
  });
}

async function send(caller: number): Promise<boolean> {
  tally.sent += 1;
  open += 1;
  const { status, text, ms } = await ask(caller);
  open -= 1;
  const cause = status === 0 ? text : `status ${status}`;
  if (status === 200) tally.accepted += 1;
  else if (status !== 429) tally.failures[cause] = (tally.failures[cause] ?? 0) + 1;
  else if (text.includes('too many concurrent connections')) tally.connectionRefusals += 1;
  else tally.refusalsMs.push(ms);
  return status === 200;
}

async function sendAtRate(rate: number): Promise<void> {
  const requests: Promise<boolean>[] = [];
  while (requests.length < rate * seconds) {
    await pause(TICK_MS);
    const due = Math.min(rate * Math.min(elapsedSeconds(), seconds), requests.length + MAX_PER_TICK);
    while (requests.length < due) requests.push(send(requests.length));
  }
  await Promise.all(requests);
}

async function askRepeatedly(caller: number): Promise<void> {
  while (elapsedSeconds() < seconds) if (!(await send(caller))) await pause(AFTER_FAILURE_MS);
}

process.on('disconnect', () => process.exit());
process.on('message', () => process.send?.({ ...tally, failures: { ...tally.failures, 'open at the stop': open } }));
process.send?.('begun');
const begunMs = performance.now();
const elapsedSeconds = (): number => (performance.now() - begunMs) / 1_000;
if ('rate' in pace) await sendAtRate(pace.rate);
else await Promise.all(Array.from({ length: pace.connections }, (_, caller) => askRepeatedly(caller)));
process.send?.(tally);
