import { randomInt, randomUUID } from 'node:crypto';

/**
 * The only source of random numbers outside of the apps, so that simulations can be repeated with the same seed. Not
 * for keys.
 */
export interface Random {
  /** Uniformly distributed in [0, 1). */
  next(): number;
  /** A random UUID (version 4). */
  uuid(): string;
}

export class SystemRandom implements Random {
  next(): number {
    // Unlike `randomBytes`, this draws from a buffer. Its range must be below 2 ** 48.
    return randomInt(2 ** 47) / 2 ** 47;
  }

  uuid(): string {
    return randomUUID();
  }
}
