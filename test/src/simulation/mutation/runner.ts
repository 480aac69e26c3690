import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import { errorMessage } from '@steppe/values';
import { build, stop } from 'esbuild';
import type { Trial, Verdict } from './fault-thread.js';
import { withFaults, type Fault } from './faults.js';

/** A history takes about a second, unless a fault makes it loop. */
const TIME_LIMIT_MS = 60_000;

/** Bundles the simulation with all faults, each behind its switch. The sources stay as they are. */
export async function bundle(entry: string, outfile: string, faults: readonly Fault[]): Promise<void> {
  const load = ({ path }: { readonly path: string }): { contents: string; loader: 'ts' } | undefined => {
    const own = [...faults.entries()].filter(([, { file }]) => file === path);
    return own.length === 0 ? undefined : { contents: withFaults(readFileSync(path, 'utf8'), own), loader: 'ts' };
  };
  await build({
    entryPoints: [entry],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    conditions: ['@steppe/source'],
    external: ['lmdb'],
    banner: {
      js: "import { createRequire as requireFrom } from 'node:module'; const require = requireFrom(import.meta.url);",
    },
    plugins: [{ name: 'faults', setup: (plugin) => plugin.onLoad({ filter: /\.ts$/ }, load) }],
    logLevel: 'error',
  });
  await stop();
}

/** A thread that runs the bundle. It is replaced when a fault has hung or ended it. */
export class Runner {
  readonly #file: string;
  #thread: Worker | undefined;

  constructor(file: string) {
    this.#file = file;
  }

  async run(trial: Trial): Promise<Verdict> {
    this.#thread ??= new Worker(this.#file, { resourceLimits: { maxYoungGenerationSizeMb: 192 } }).on(
      'error',
      () => undefined,
    );
    this.#thread.postMessage(trial, []);
    try {
      return (await once(this.#thread, 'message', { signal: AbortSignal.timeout(TIME_LIMIT_MS) }))[0] as Verdict;
    } catch (error) {
      await this.stop();
      return {
        promise: `the run ends (${errorMessage(error)})`,
        writes: '',
        commits: 0,
        effective: new Set(),
        reached: new Set(),
      };
    }
  }

  async stop(): Promise<void> {
    await this.#thread?.terminate();
    this.#thread = undefined;
  }
}

export async function inThreads<T, R>(
  runners: readonly Runner[],
  items: readonly T[],
  work: (item: T, runner: Runner) => Promise<R>,
): Promise<R[]> {
  const results: R[] = [];
  const queue = items.entries();
  await Promise.all(
    runners.map(async (runner) => {
      for (const [at, item] of queue) results[at] = await work(item, runner);
    }),
  );
  return results;
}
