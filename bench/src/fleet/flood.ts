import { fork } from 'node:child_process';
import { once } from 'node:events';

/** How long every caller waits for its reply. */
export const PATIENCE_MS = 10_000;

export interface FloodSettings {
  readonly urls: readonly string[];
  readonly token: string;
  readonly path: string;
  /** JSON. Here and in the path, `{n}` becomes the number of the request. */
  readonly body?: string;
  readonly seconds: number;
  /** Requests each second, which wait for no earlier one; or connections, each of which asks again after its reply. */
  readonly pace: { readonly rate: number } | { readonly connections: number };
}

export interface FloodTally {
  sent: number;
  accepted: number;
  /** The time of each 429, except those of the limit on connections. */
  readonly refusalsMs: number[];
  connectionRefusals: number;
  /** All other requests, by status or error. */
  readonly failures: Record<string, number>;
}

export interface Flood {
  /** Resolves when the last caller has its reply, or has left. */
  readonly tally: Promise<FloodTally>;
  /** Sends no further request. Those that are still open count as given up. */
  cut(): void;
}

/** Resolves when the load begins. It has a process of its own, so that it takes no descriptors and no turns from the probes. */
export async function startFlood(settings: FloodSettings): Promise<Flood> {
  const child = fork(new URL('flood.main.js', import.meta.url), [JSON.stringify(settings)]);
  const died = once(child, 'exit').then(() => Promise.reject(new Error('the load has ended without a result')));
  const receive = async (): Promise<unknown> => (await Promise.race([once(child, 'message'), died]))[0];
  await receive();
  const tally = receive().finally(() => child.kill('SIGKILL')) as Promise<FloodTally>;
  return { tally, cut: () => void child.send('cut', () => undefined) };
}
