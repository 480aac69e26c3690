import { UnexpectedResponse, type Variable } from '@steppe/api';
import { client } from '../../data/client.js';
import type { Items } from './items.js';
import type { VariableKey } from './variable-address.js';

/** The state of a variable that somebody else has changed in the meantime. */
export type Conflict = Variable | 'deleted' | 'locked';

const asked = ({ Path, Namespace }: VariableKey) => ({ path: Path, namespace: Namespace });

/**
 * Writes a variable if it still has an index; 0 if there must be none.
 * @returns why it was not written, or `undefined`
 * @throws an `Error` without any items, and what the client throws
 */
export async function writeVariable(key: VariableKey, items: Items, index: number): Promise<Conflict | undefined> {
  if (Object.keys(items).length === 0) throw new Error('A variable needs at least one item.');
  return withConflicts(key, () =>
    client.put('/v1/var/{path}', { ...asked(key), cas: index }, { Path: key.Path, Items: items }),
  );
}

/** Deletes a variable if it still has an index. @returns why it was not deleted, or `undefined` */
export const deleteVariable = (key: VariableKey, index: number): Promise<Conflict | undefined> =>
  withConflicts(key, () => client.delete('/v1/var/{path}', { ...asked(key), cas: index }));

async function withConflicts(key: VariableKey, change: () => Promise<unknown>): Promise<Conflict | undefined> {
  try {
    await change();
    return undefined;
  } catch (error) {
    if (!(error instanceof UnexpectedResponse) || error.status !== 409) throw error;
    const current = JSON.parse(error.body) as Variable;
    if (current.ModifyIndex > 0) return current;
    // The answer does not tell whether the variable is gone or locked.
    return (await isThere(key)) ? 'locked' : 'deleted';
  }
}

const isThere = (key: VariableKey): Promise<boolean> =>
  client.get('/v1/var/{path}', asked(key)).then(
    () => true,
    (error: unknown) => !(error instanceof UnexpectedResponse && error.status === 404),
  );
