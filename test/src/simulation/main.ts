// `npm run simulate`
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { errorMessage } from '@steppe/values';
import { Coverage, explainFailure, type SeedResult } from './batch.js';
import { generate } from './generate.js';
import { formatHistory, parseHistory, type History } from './history.js';
import { integerOption } from './options.js';
import { simulate } from './simulate.js';
import { DAY, MINUTE } from './time.js';

const USAGE = `Usage: npm run simulate -- [options]

  --seeds N      how many consecutive seeds to run (default: 200)
  --from SEED    the first of them (default: random)
  --threads N    how many to run at once (default: one for each core)
  --seed SEED    runs one seed, and prints all its events
  --replay FILE  runs a saved history, and prints all its events`;

const FAILURES = new URL('../../../.cache/simulation/', import.meta.url);

const print = (line: string): void => void process.stdout.write(`${line}\n`);

/** @returns whether all promises were kept */
async function main(): Promise<boolean> {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({
    options: {
      seeds: text,
      from: text,
      threads: text,
      seed: text,
      replay: text,
      help: { type: 'boolean', short: 'h' },
    },
  });
  if (values.help === true) {
    print(USAGE);
    return true;
  }
  if ((values.replay ?? values.seed) !== undefined && Object.keys(values).length > 1) {
    throw new RangeError('--seed and --replay take no other options');
  }
  if (values.replay !== undefined) return replay(parseHistory(readFileSync(values.replay, 'utf8')));
  if (values.seed !== undefined) return replay(generate(integerOption(values, 'seed', 1)));
  return runBatch(
    integerOption(values, 'from', randomInt(1, 2 ** 30)),
    integerOption(values, 'seeds', 200),
    integerOption(values, 'threads', availableParallelism(), 1_024),
  );
}

async function replay(history: History): Promise<boolean> {
  const { trace, violation } = await simulate(history, { isTraced: true });
  print(
    [...trace, violation === undefined ? 'All promises were kept.' : `Broken promise: ${violation.message}`].join('\n'),
  );
  return violation === undefined;
}

async function runBatch(from: number, count: number, threads: number): Promise<boolean> {
  print(`Running seeds ${from} to ${from + count - 1}`);
  const startedMs = performance.now();
  const coverage = new Coverage();
  const failures: SeedResult[] = [];
  const total = { started: 0, done: 0, days: 0 };
  const work = async (): Promise<void> => {
    const thread = new Worker(new URL('seed-thread.js', import.meta.url), {
      resourceLimits: { maxYoungGenerationSizeMb: 192 },
    });
    while (total.started < count) {
      thread.postMessage(from + total.started, []);
      total.started += 1;
      const [result] = (await once(thread, 'message')) as [SeedResult];
      coverage.add(result);
      total.done += 1;
      total.days += result.simulatedMs / DAY;
      if (total.done % 500 === 0) print(`${total.done} of ${count} seeds`);
      if (result.promise === undefined) continue;
      failures.push(result);
      print(`Seed ${result.seed} fails: ${result.promise}`);
    }
    await thread.terminate();
  };
  await Promise.all(Array.from({ length: Math.min(threads, count) }, work));
  const minutes = (performance.now() - startedMs) / MINUTE;
  print('\n  Seeds  Reached');
  for (const key of [...coverage.counts.keys()].toSorted())
    print(`${String(coverage.counts.get(key)).padStart(7)}  ${key}`);
  // One example for each promise, because shrinking takes hundreds of runs.
  for (const failure of new Map(failures.map((each) => [each.promise, each])).values()) await report(failure);
  print(`\n${Math.round(total.days)} simulated days, ${Math.round(total.days / minutes)} a minute`);
  print(`${count - failures.length} passed, ${failures.length} failed`);
  return failures.length === 0;
}

async function report(failure: SeedResult): Promise<void> {
  const explained = await explainFailure(failure);
  const file = fileURLToPath(new URL(`${failure.seed}.jsonl`, FAILURES));
  mkdirSync(FAILURES, { recursive: true });
  writeFileSync(file, formatHistory(explained.history));
  print(`\n${explained.report}\n\nSaved as ${file}. In test/src/simulation/regressions, it is a regression test.`);
}

try {
  process.exitCode = (await main()) ? 0 : 1;
} catch (error) {
  process.stderr.write(`${errorMessage(error)}\n\n${USAGE}\n`);
  process.exit(2);
}
