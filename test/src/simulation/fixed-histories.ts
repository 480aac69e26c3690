import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseHistory, type History } from './history.js';

export const SEEDS_FILE = 'fixed-seeds.json';

/** Short histories, each of which catches a planted fault that the seeds miss. */
export const LEARNED_FILE = 'learned-histories.jsonl';

/** Reads what the gate runs. @param directory - that of the simulation's sources */
export function readFixedHistories(directory: string): {
  readonly seeds: readonly number[];
  readonly regressions: readonly (readonly [name: string, history: History])[];
  readonly learned: readonly History[];
} {
  const read = (path: string): string => readFileSync(join(directory, path), 'utf8');
  return {
    seeds: JSON.parse(read(SEEDS_FILE)) as number[],
    learned: read(LEARNED_FILE)
      .split(/^(?=\{"seed")/m)
      .map(parseHistory),
    regressions: readdirSync(join(directory, 'regressions')).map((name) => [
      name,
      parseHistory(read(`regressions/${name}`)),
    ]),
  };
}
