import {
  AUTH_METHOD_WIRE,
  decodeAuthMethod,
  decodeBindingRule,
  encodeBindingRule,
  withSecrets,
  type AuthMethod,
  type BindingRule,
} from '@steppe/domain/internal';
import type { StateReader, StateTransaction } from '@steppe/state';
import { AUTH_METHODS, BINDING_RULES } from '@steppe/state/internal';
import { encodeJson } from '@steppe/values';
import type { Replica, ReplicaDeps } from '../replication/replica.js';
import { deleteMethod } from './delete-method.js';
import { openSecrets, sealMethod } from './method-secrets.js';

/** An item of a listing of all methods and rules. The index comes last, and shows that the listing is complete. */
export type SharedAuthItem = { readonly method: unknown } | { readonly rule: unknown } | { readonly index: number };

/** Lists the methods and rules of the authoritative region, once they have changed after an index. */
type Listing = (after: number, signal: AbortSignal) => AsyncIterable<SharedAuthItem>;

interface SharedAuth {
  readonly methods: ReadonlyMap<string, AuthMethod>;
  readonly rules: ReadonlyMap<string, BindingRule>;
  readonly index: number;
}

interface Write {
  readonly bytes: number;
  readonly apply: (tx: StateTransaction) => void;
}

/** Limits of one transaction; small enough for every storage engine. */
const BATCH = { writes: 100, bytes: 512 * 1_024 };

/** Lists all methods **with their secrets**, except those that cannot be decrypted, and all rules. */
export function* sharedAuthItems(reader: StateReader, index: number): Generator<SharedAuthItem> {
  for (const row of reader.rows(AUTH_METHODS)) {
    const secrets = openSecrets(reader, row);
    if (secrets !== undefined)
      yield { method: AUTH_METHOD_WIRE.encode({ ...row, config: withSecrets(row.config, secrets) }) };
  }
  for (const rule of reader.rows(BINDING_RULES)) yield { rule: encodeBindingRule(rule) };
  yield { index };
}

/**
 * Copies methods and rules together, so that a method never meets the rules of a deleted namesake. Secrets are
 * encrypted again, with this region's root key.
 */
export class AuthMethodReplica implements Replica {
  readonly what = 'auth methods';
  readonly #listing: Listing;

  constructor(listing: Listing) {
    this.#listing = listing;
  }

  async copy(after: number, { state, logger }: ReplicaDeps, signal: AbortSignal): Promise<number> {
    const theirs = await collect(this.#listing(after, signal));
    const gone = goneMethods(state.snapshot(), theirs);
    for (const { name } of gone) {
      signal.throwIfAborted();
      await deleteMethod(state, name);
    }
    const ours = state.snapshot();
    const [deleted, changed] = [ruleDeletions(ours, theirs), updates(ours, theirs)];
    for (const batch of batches([...deleted, ...changed])) {
      signal.throwIfAborted();
      await state.transact((tx) => {
        for (const { apply } of batch) apply(tx);
      });
    }
    if (gone.length + deleted.length + changed.length > 0) {
      logger.info('replicated', { what: this.what, changed: changed.length, deleted: gone.length + deleted.length });
    }
    // An index that went backwards restarts the replication.
    return theirs.index < after ? 0 : theirs.index;
  }
}

async function collect(items: AsyncIterable<SharedAuthItem>): Promise<SharedAuth> {
  const methods = new Map<string, AuthMethod>();
  const rules = new Map<string, BindingRule>();
  for await (const item of items) {
    if ('method' in item) {
      const method = decodeAuthMethod(item.method);
      methods.set(method.name, method);
    } else if ('rule' in item) {
      const rule = decodeBindingRule(item.rule);
      rules.set(rule.id, rule);
    } else if (Number.isSafeInteger(item.index)) return { methods, rules, index: item.index };
  }
  throw new Error('the list of auth methods is incomplete');
}

/** A method that was deleted and created again is deleted here, too, before its new rules arrive. */
const goneMethods = (ours: StateReader, { methods }: SharedAuth): readonly AuthMethod[] =>
  ours.rows(AUTH_METHODS).filter(({ name, createTimeNs }) => methods.get(name)?.createTimeNs !== createTimeNs);

const ruleDeletions = (ours: StateReader, { rules }: SharedAuth): readonly Write[] =>
  ours
    .rows(BINDING_RULES)
    .filter(({ id }) => !rules.has(id))
    .map(({ id }) => ({ bytes: 0, apply: (tx: StateTransaction) => void tx.delete(BINDING_RULES, id) }));

function updates(ours: StateReader, { methods, rules }: SharedAuth): readonly Write[] {
  const isCurrent = ({ name, hash }: AuthMethod): boolean => {
    const row = ours.get(AUTH_METHODS, name);
    return row?.hash === hash && openSecrets(ours, row) !== undefined;
  };
  const newRules = [...rules.values()].filter(({ id, hash }) => ours.get(BINDING_RULES, id)?.hash !== hash);
  const newMethods = [...methods.values()].filter((method) => !isCurrent(method));
  return [
    ...newRules.map((rule) => ({
      bytes: sizeOf(encodeBindingRule(rule)),
      apply: (tx: StateTransaction) => tx.put(BINDING_RULES, rule),
    })),
    ...newMethods.map((method) => ({
      bytes: sizeOf(AUTH_METHOD_WIRE.encode(method)),
      apply: (tx: StateTransaction) => tx.put(AUTH_METHODS, sealMethod(tx, method)),
    })),
  ];
}

const sizeOf = (value: object): number => Buffer.byteLength(encodeJson(value));

function* batches(writes: readonly Write[]): Generator<readonly Write[]> {
  let batch: Write[] = [];
  let bytes = 0;
  for (const write of writes) {
    if (batch.length === BATCH.writes || (batch.length > 0 && bytes + write.bytes > BATCH.bytes)) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(write);
    bytes += write.bytes;
  }
  if (batch.length > 0) yield batch;
}
