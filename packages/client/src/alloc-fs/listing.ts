import { setImmediate } from 'node:timers/promises';
import type { Directory } from './directory.js';

const SLICE = 128;

/** Lets long walks over a task's files yield to other work, such as heartbeats. */
export class Slices {
  readonly #size: number;
  #steps = 0;

  /** @param size - entries between two turns of the event loop */
  constructor(size = SLICE) {
    this.#size = size;
  }

  /** Awaited once for each entry. */
  step(): Promise<void> | undefined {
    this.#steps += 1;
    return this.#steps % this.#size === 0 ? setImmediate() : undefined;
  }
}

/** The first names of a directory, in no particular order. */
export async function listNames(directory: Directory, limit: number): Promise<readonly string[]> {
  const slices = new Slices();
  const names: string[] = [];
  for (const name of directory.names()) {
    if (names.push(name.toString()) === limit) break;
    await slices.step();
  }
  return names;
}

/** Like {@link listNames}, for small limits. */
export function listNamesSync(directory: Directory, limit: number): readonly string[] {
  const names: string[] = [];
  for (const name of directory.names()) if (names.push(name.toString()) === limit) break;
  return names;
}
