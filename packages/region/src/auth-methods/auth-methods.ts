import type { TokenLimits } from '@steppe/acl';
import type { AuthMethod, AuthMethodChange } from '@steppe/domain/internal';
import type { Clock, Logger } from '@steppe/runtime';
import type { Indexed, StateStore, StateTransaction } from '@steppe/state';
import { ACL_TOKENS, AUTH_METHODS, BINDING_RULES } from '@steppe/state/internal';
import { nowNs } from '../acl/acl-clock.js';
import { grantsManagement, requireOtherManager } from '../acl/last-manager.js';
import { requireHash } from '../check-and-set.js';
import { regionError } from '../errors.js';
import { isUnreadable } from '../unreadable/unreadable-rows.js';
import { waitForFirstKey } from '../workload/active-key.js';
import { deleteMethod } from './delete-method.js';
import { sealMethod } from './method-secrets.js';

export interface WriterDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A stored object, with the likely mistakes that were found in it. */
export interface Written<T> extends Indexed<T> {
  readonly warnings: readonly string[];
}

/** Rules deleted in one transaction; small enough for every storage engine. */
const BATCH = 100;

/** Writes auth methods. */
export class AuthMethods {
  readonly #limits: TokenLimits;
  readonly #deps: WriterDeps;

  constructor(limits: TokenLimits, deps: WriterDeps) {
    this.#limits = limits;
    this.#deps = deps;
  }

  /**
   * Adds a method, or changes the one with the same name. A new method starts without rules: those of a deleted
   * namesake were written for another provider's claims.
   * @throws ACL_REQUEST_INVALID, ACL_LAST_MANAGEMENT_TOKEN, CAS_CONFLICT, SIGNING_KEY_MISSING, and what a transaction throws
   */
  async upsert(change: AuthMethodChange, expectedHash?: string): Promise<Written<AuthMethod>> {
    const { prepareMethod } = await import('./prepare-method.js');
    const { methodWarnings, unknownKeyWarnings } = await import('./warnings.js');
    const { state, clock, logger } = this.#deps;
    await waitForFirstKey(state);
    const write = (tx: StateTransaction): number => {
      requireHash('auth method', tx.get(AUTH_METHODS, change.name), expectedHash);
      const method = prepareMethod(change, { reader: tx, limits: this.#limits, nowNs: nowNs(clock) });
      const deleted = deleteLeftoverRules(tx, change.name);
      if (method === undefined || deleted > 0) return deleted;
      const rules = [...tx.find(BINDING_RULES, 'method', method.name)].filter(
        (rule) => !grantsManagement(rule, method),
      );
      requireOtherManager(tx, { rules }, nowNs(clock));
      tx.put(AUTH_METHODS, sealMethod(tx, method));
      return 0;
    };
    let leftovers = 0;
    let result = await state.transact(write);
    for (; result.value > 0; result = await state.transact(write)) leftovers += result.value;
    const snapshot = state.snapshot();
    const value = snapshot.get(AUTH_METHODS, change.name);
    // The method was deleted concurrently.
    if (value === undefined) throw regionError('ACL_AUTH_METHOD_GONE');
    const warnings = [
      ...(leftovers === 0 ? [] : [`binding rules of a deleted method of this name were deleted: ${leftovers}`]),
      ...unknownKeyWarnings(change.unknownKeys, 'Config'),
      ...methodWarnings(value, snapshot.find(BINDING_RULES, 'method', value.name)),
    ];
    for (const warning of warnings) logger.warn(warning, { auth_method: value.name });
    return { index: result.index, value, warnings };
  }

  /**
   * Deletes the method's tokens too. Its rules stay, and grant nothing.
   * @throws ACL_AUTH_METHOD_GONE, ACL_LAST_MANAGEMENT_TOKEN
   */
  async delete(name: string): Promise<Indexed<void>> {
    const { state, clock } = this.#deps;
    const tokens = [...state.snapshot().find(ACL_TOKENS, 'method', name)].filter(({ type }) => type === 'management');
    const { index, value: existed } = await deleteMethod(state, name, (tx) =>
      requireOtherManager(tx, { tokens, rules: [...tx.find(BINDING_RULES, 'method', name)] }, nowNs(clock)),
    );
    if (!existed) throw regionError('ACL_AUTH_METHOD_GONE');
    return { index, value: undefined };
  }
}

/** Deletes a batch of the rules of a method that does not exist. @returns their number */
function deleteLeftoverRules(tx: StateTransaction, name: string): number {
  if (tx.get(AUTH_METHODS, name) !== undefined || isUnreadable(tx, AUTH_METHODS, name)) return 0;
  const rules = [...tx.find(BINDING_RULES, 'method', name)].slice(0, BATCH);
  for (const { id } of rules) tx.delete(BINDING_RULES, id);
  return rules.length;
}
