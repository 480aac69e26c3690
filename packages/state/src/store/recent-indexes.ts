/** Entries per generation. A full map takes about 1 MB. */
const GENERATION_SIZE = 4_096;

/**
 * The index of the last event for each name, in bounded memory. For a name that it has forgotten, or never saw, it
 * reports a floor that is at least as high. The floor rises rarely, since a whole generation is forgotten at once.
 */
export class RecentIndexes {
  #floor: number;
  #young = new Map<string, number>();
  #old = new Map<string, number>();
  #newestOfOld: number;
  #newest: number;

  /** @param floor - an index at or after all earlier events */
  constructor(floor: number) {
    this.#floor = this.#newestOfOld = this.#newest = floor;
  }

  /** @param index - never lower than the previous one */
  set(name: string, index: number): void {
    if (this.#young.size >= GENERATION_SIZE && !this.#young.has(name)) {
      this.#floor = this.#newestOfOld;
      this.#newestOfOld = this.#newest;
      this.#old = this.#young;
      this.#young = new Map();
    }
    this.#young.set(name, index);
    this.#newest = index;
  }

  get(name: string): number {
    return this.#young.get(name) ?? this.#old.get(name) ?? this.#floor;
  }

  /** The highest index of the names that begin with `prefix`, or `least` if that is higher. */
  withPrefix(prefix: string, least: number): number {
    let highest = Math.max(least, this.#floor);
    for (const generation of [this.#young, this.#old]) {
      if (highest >= this.#newest) break;
      for (const [name, index] of generation) if (index > highest && name.startsWith(prefix)) highest = index;
    }
    return highest;
  }
}
