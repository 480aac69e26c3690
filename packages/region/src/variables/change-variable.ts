import type { Variable, VariableKey } from '@steppe/domain';
import {
  DEFAULT_NAMESPACE,
  type VariableItems,
  type VariableLock,
  type VariableMetadata,
} from '@steppe/domain/internal';
import type { Clock } from '@steppe/runtime';
import type { Indexed, StateReader, StateStore } from '@steppe/state';
import { NAMESPACES, variableKey, VARIABLES, type VariableRow } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { regionError } from '../errors.js';
import { waitForFirstKey, requireKey } from '../workload/active-key.js';
import { openItems, sealItems } from './items-cipher.js';
import { itemsProblem, pathProblem } from './variable-problems.js';

/** Why a conditional write was rejected. */
export type VariableObstacle =
  /** The check-and-set index does not match. */
  | { readonly kind: 'changed'; readonly current: Variable | undefined }
  /** The caller does not hold the lock of the variable. */
  | { readonly kind: 'locked' };

/** The outcome of a conditional write. */
export type VariableOutcome<T> = (Indexed<T> & { readonly kind: 'done' }) | VariableObstacle;

/** The new contents of a variable. */
interface VariableChange {
  /** `undefined` to keep them. */
  readonly items: VariableItems | undefined;
  readonly lock: VariableLock | undefined;
  /** The lock delay that begins now; default none. */
  readonly delayMs?: number;
}

/**
 * Writes a variable.
 * @param decide - returns the change or the conflict; runs in the transaction
 * @throws VARIABLE_REFUSED, SIGNING_KEY_MISSING, and what `decide` and a transaction throw
 */
export async function changeVariable(
  { state, clock }: { readonly state: StateStore; readonly clock: Clock },
  variable: VariableKey,
  decide: (current: VariableRow | undefined, reader: StateReader) => VariableChange | VariableObstacle,
): Promise<VariableOutcome<Variable>> {
  const { namespace, path } = variable;
  const problem = pathProblem(path);
  if (problem !== undefined) throw refused(problem);
  await waitForFirstKey(state);
  const { index, value } = await state.transact((tx) => {
    requireNamespace(tx, variable);
    const current = tx.get(VARIABLES, variableKey(variable));
    const change = decide(current, tx);
    if ('kind' in change) return change;
    const { lock, delayMs = 0 } = change;
    const items = change.items ?? (current === undefined ? {} : openItems(tx, current));
    const size = itemsProblem(items);
    if (size !== undefined) throw refused(size);
    const nowMs = clock.now();
    const isNew = change.items !== undefined || current === undefined;
    const written = {
      namespace,
      path,
      createTimeMs: current?.createTimeMs ?? nowMs,
      modifyTimeMs: isNew ? nowMs : current.modifyTimeMs,
      ...(lock === undefined ? {} : { lock }),
    };
    const delay = delayMs > 0 ? { delayedUntilMs: nowMs + delayMs, delayMs } : { delayedUntilMs: 0 };
    tx.put(VARIABLES, { ...written, ...sealItems(requireKey(tx), items), ...delay, valueIndex: 0 });
    return { ...written, items, createIndex: current?.createIndex ?? 0 };
  });
  if ('kind' in value) return value;
  return { kind: 'done', index, value: { ...value, createIndex: value.createIndex || index, modifyIndex: index } };
}

/** A variable without its items. */
export function variableMetadata({ valueIndex, ...row }: VariableRow): VariableMetadata {
  const { namespace, path, createIndex, createTimeMs, modifyTimeMs, lock } = row;
  return { namespace, path, createIndex, modifyIndex: valueIndex, createTimeMs, modifyTimeMs, lock };
}

/** A variable with its decrypted items. @throws VARIABLE_UNREADABLE */
export const readVariable = (reader: StateReader, row: VariableRow): Variable => ({
  ...variableMetadata(row),
  items: openItems(reader, row),
});

/** @throws VARIABLE_REFUSED */
export function requireNamespace(reader: StateReader, { namespace, path }: VariableKey): void {
  if (namespace === '*') throw refused('can not target wildcard ("*")namespace');
  if (namespace === DEFAULT_NAMESPACE || reader.get(NAMESPACES, namespace) !== undefined) return;
  throw refused(`variable ${goQuote(path)} is in nonexistent namespace ${goQuote(namespace)}`);
}

const refused = (reason: string) => regionError('VARIABLE_REFUSED', reason);
