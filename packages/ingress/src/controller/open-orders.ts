import type { Clock, Logger } from '@steppe/runtime';
import * as v from 'valibot';
import { readState, writeState } from './state-file.js';

const OPEN_ORDER = v.object({
  host: v.string(),
  /** The URL of the account, without which the order cannot be read. */
  kid: v.string(),
  url: v.string(),
  atMs: v.number(),
  /** The private key of the certificate in PEM. It is stored before the authority learns of it. */
  key: v.optional(v.string()),
});
/** Let's Encrypt keeps an order for a week. */
const LIFETIME_MS = 7 * 86_400_000;

export type OpenOrder = v.InferOutput<typeof OPEN_ORDER>;

interface OpenOrdersDeps {
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * The orders whose certificates the ingress does not have yet. They outlast a failed attempt and a restart, because a
 * certificate counts towards the authority's limits whether or not it is downloaded.
 */
export class OpenOrders {
  readonly #file: string;
  readonly #deps: OpenOrdersDeps;
  #orders: readonly OpenOrder[];

  constructor(file: string, deps: OpenOrdersDeps) {
    this.#file = file;
    this.#deps = deps;
    this.#orders = readState(file, v.array(OPEN_ORDER)) ?? [];
  }

  find(host: string): OpenOrder | undefined {
    return this.#orders.find((each) => each.host === host);
  }

  /** Replaces the order of a host, or without `order` forgets it. */
  set(host: string, order?: OpenOrder): void {
    const { clock, logger } = this.#deps;
    const others = this.#orders.filter((each) => each.host !== host && clock.now() - each.atMs < LIFETIME_MS);
    this.#orders = order === undefined ? others : [...others, order];
    try {
      writeState(this.#file, this.#orders);
    } catch (error) {
      // A full disk must not stop renewals.
      logger.warn('failed to save the open orders', { error });
    }
  }
}
