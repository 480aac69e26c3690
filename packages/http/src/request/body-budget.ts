import type { ResolvedCaller } from '@steppe/acl';
import { ANONYMOUS_TOKEN, callerLabel } from '@steppe/acl/internal';
import { apiError } from '../errors/api-error.js';

const MIB = 1_024 * 1_024;
const MAX_ANONYMOUS_BYTES = 32 * MIB;
const MAX_BYTES_PER_TOKEN = 128 * MIB;
const MAX_BYTES_OF_TOKENS = 192 * MIB;

/** The label of a caller that has presented a valid token, or needs none because ACLs are off. */
export const authenticatedLabel = (caller: ResolvedCaller | undefined): string | undefined =>
  caller === undefined || caller.accessorId === ANONYMOUS_TOKEN.accessorId ? undefined : callerLabel(caller);

/** Limits the request bodies in memory. Anonymous callers have their own budget, so they cannot starve the others. */
export class BodyBudget {
  readonly #byToken = new Map<string, number>();
  #ofTokens = 0;
  #anonymous = 0;

  /** @param owner - see {@link authenticatedLabel} @throws BODIES_FULL */
  reserve(owner: string | undefined, bytes: number): void {
    const check = (who: string, used: number, max: number): void => {
      if (used + bytes > max) throw apiError('BODIES_FULL', who, max);
    };
    if (owner === undefined) check('callers without a token', this.#anonymous, MAX_ANONYMOUS_BYTES);
    else {
      check('one token', this.#byToken.get(owner) ?? 0, MAX_BYTES_PER_TOKEN);
      check('all tokens', this.#ofTokens, MAX_BYTES_OF_TOKENS);
    }
    this.#add(owner, bytes);
  }

  release(owner: string | undefined, bytes: number): void {
    this.#add(owner, -bytes);
  }

  #add(owner: string | undefined, bytes: number): void {
    if (owner === undefined) {
      this.#anonymous += bytes;
      return;
    }
    this.#ofTokens += bytes;
    const own = (this.#byToken.get(owner) ?? 0) + bytes;
    if (own === 0) this.#byToken.delete(owner);
    else this.#byToken.set(owner, own);
  }
}
