import { makeOneTimeToken } from '@steppe/acl';
import { isExpired, newAclId } from '@steppe/acl/internal';
import type { AclToken, OneTimeToken } from '@steppe/domain';
import { isSameDigest, secretDigest } from '@steppe/domain/internal';
import type { Clock } from '@steppe/runtime';
import type { Indexed, StateStore } from '@steppe/state';
import { ACL_TOKENS, ONE_TIME_TOKENS } from '@steppe/state/internal';
import type { Secret } from '@steppe/values';
import { regionError } from '../errors.js';
import { nowNs } from './acl-clock.js';
import { withRoleNames } from './acl-tokens.js';

/** One-time tokens: created for the holder of a token, and exchanged once for that token. */
export class OneTimeTokens {
  readonly #state: StateStore;
  readonly #clock: Clock;

  constructor({ state, clock }: { readonly state: StateStore; readonly clock: Clock }) {
    this.#state = state;
    this.#clock = clock;
  }

  /** Creates a one-time token, which replaces the holder's earlier one. @throws ACL_PERMISSION_DENIED */
  async create(owner: AclToken): Promise<Indexed<OneTimeToken>> {
    const made = makeOneTimeToken(owner, { nowNs: nowNs(this.#clock), newId: newAclId });
    const { accessorId } = owner;
    const { index } = await this.#state.transact((tx) => {
      if (tx.get(ACL_TOKENS, accessorId) === undefined) throw regionError('PERMISSION_DENIED');
      tx.put(ONE_TIME_TOKENS, {
        accessorId,
        digest: secretDigest(made.oneTimeSecretId),
        expiresAtMs: Number(made.expiresAtNs) / 1e6,
      });
    });
    return { index, value: { ...made, createIndex: index, modifyIndex: index } };
  }

  /**
   * @throws PERMISSION_DENIED if the one-time token is unknown, used or expired, or its holder is deleted or expired
   */
  async exchange(secret: Secret): Promise<Indexed<AclToken>> {
    const digest = secretDigest(secret);
    const now = this.#clock.now();
    const { index, value } = await this.#state.transact((tx) => {
      const [known] = tx.find(ONE_TIME_TOKENS, 'secret', digest);
      if (known === undefined || !isSameDigest(known.digest, digest)) throw regionError('PERMISSION_DENIED');
      const owner = tx.get(ACL_TOKENS, known.accessorId);
      const isUsable = known.expiresAtMs >= now && owner !== undefined && !isExpired(owner, nowNs(this.#clock));
      tx.delete(ONE_TIME_TOKENS, known.accessorId);
      return isUsable ? withRoleNames(tx, owner) : undefined;
    });
    if (value === undefined) throw regionError('PERMISSION_DENIED');
    return { index, value };
  }
}
