// Measures how many trivial items per second the work pool handles, beside p-queue and a bare loop.
import { createWorkPool } from '@steppe/scheduler/pool';
import PQueue from 'p-queue';
import { median, table } from './statistics.js';

const SIZES = [1_000, 20_000];
const WORKERS = 8;
const ROUNDS = 5;

type Contender = (items: readonly number[]) => Promise<readonly number[]>;

const double = async (item: number): Promise<number> => 2 * item;
const priorityOf = (item: number): number => (item * 7_919) % 100;

const CONTENDERS: Readonly<Record<string, Contender>> = {
  'bare loops': async (items) => {
    const results: number[] = [];
    let next = 0;
    const loop = async (): Promise<void> => {
      for (let at = next++; at < items.length; at = next++) results[at] = await double(items[at] as number);
    };
    await Promise.all(Array.from({ length: WORKERS }, loop));
    return results;
  },
  'work pool': (items) => {
    const pool = createWorkPool({ size: WORKERS, handle: double });
    return Promise.all(items.map((item) => pool.run(item)));
  },
  'p-queue': (items) => {
    const queue = new PQueue({ concurrency: WORKERS });
    return Promise.all(items.map((item) => queue.add(() => double(item))));
  },
  'work pool, 100 priorities': (items) => {
    const pool = createWorkPool({ size: WORKERS, handle: double });
    return Promise.all(items.map((item) => pool.run(item, { priority: priorityOf(item) })));
  },
  'p-queue, 100 priorities': (items) => {
    const queue = new PQueue({ concurrency: WORKERS });
    return Promise.all(items.map((item) => queue.add(() => double(item), { priority: priorityOf(item) })));
  },
};

async function rate(contender: Contender, size: number): Promise<number> {
  const items = Array.from({ length: size }, (_, i) => i);
  const startedMs = performance.now();
  const results = await contender(items);
  const seconds = (performance.now() - startedMs) / 1_000;
  if (items.some((item) => results[item] !== 2 * item)) throw new Error('a result is wrong');
  return size / seconds;
}

export async function compareWorkPools(): Promise<string> {
  const count = (value: number): string => Math.round(value).toLocaleString('en-US');
  const rows: string[][] = [];
  for (const [name, contender] of Object.entries(CONTENDERS)) {
    // Warms up the compiler.
    await rate(contender, Math.max(...SIZES));
    const row = [name];
    for (const size of SIZES) {
      const rounds: number[] = [];
      for (let i = 0; i < ROUNDS; i += 1) rounds.push(await rate(contender, size));
      row.push(count(median(rounds)));
    }
    rows.push(row);
  }
  return table(['queue', ...SIZES.map((size) => `${count(size)} items`)], rows);
}
