import { TimeSlicer, type Clock } from '@steppe/runtime';
import type { StateStore } from '@steppe/state';
import { variableKey, VARIABLES } from '@steppe/state/internal';
import { requireKey } from '../workload/active-key.js';
import { openItems, sealItems } from './items-cipher.js';

/** Concurrent writes; the store batches as many into one commit as fit. */
const CONCURRENCY = 32;

/** Re-encrypts all variables of an old root key with the active one. @throws the first error, after trying them all */
export async function rekeyVariables(
  keyId: string,
  { state, clock }: { readonly state: StateStore; readonly clock: Clock },
): Promise<void> {
  const rows = [...state.snapshot().find(VARIABLES, 'key', keyId)];
  const errors: unknown[] = [];
  const turns = new TimeSlicer(clock);
  for (let from = 0; from < rows.length; from += CONCURRENCY) {
    const written = rows.slice(from, from + CONCURRENCY).map((row) =>
      state.transact((tx) => {
        const current = tx.get(VARIABLES, variableKey(row));
        // It may have been written or deleted in the meantime.
        if (current?.keyId !== keyId) return;
        tx.put(VARIABLES, { ...current, ...sealItems(requireKey(tx), openItems(tx, current)) });
      }),
    );
    for (const each of await Promise.allSettled(written)) if (each.status === 'rejected') errors.push(each.reason);
    if (turns.isOver) await turns.next();
  }
  if (errors.length > 0) throw errors[0];
}
