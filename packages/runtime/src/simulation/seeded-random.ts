import type { Random } from '../random/random.js';

// Cached, because global lookups in a `vm` context, as in tests, cost more than the calculation.
const { imul } = Math;

/** Reproducible random numbers (mulberry32): the same seed produces the same sequence. */
export class SeededRandom implements Random {
  #state: number;

  constructor(seed: number) {
    this.#state = seed >>> 0;
  }

  next(): number {
    this.#state = (this.#state + 0x6d2b79f5) >>> 0;
    let t = this.#state;
    t = imul(t ^ (t >>> 15), t | 1);
    t ^= t + imul(t ^ (t >>> 7), t | 61);
    return ((t ^ (t >>> 14)) >>> 0) / 2 ** 32;
  }

  uuid(): string {
    let hex = '';
    for (let digits = 0; digits < 32; digits += 1) hex += '0123456789abcdef'.charAt(this.next() * 16);
    return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-4${hex.slice(13, 16)}-8${hex.slice(17, 20)}-${hex.slice(20)}`;
  }
}
