import type { StateTransaction } from '@steppe/state';
import { IMPORT_RECORDS, importKey } from '@steppe/state/internal';
import { hash } from 'node:crypto';
import type { ImportOptions, ImportResult } from './import-result.js';
import type { ImportContext, ObjectKind, SourceObject } from './object-kind.js';

export interface ObjectImport extends ImportOptions {
  readonly name: string;
  readonly kind: ObjectKind;
  readonly context: ImportContext;
  /** Set in other regions than the authoritative one, which replicate shared objects from there. */
  readonly authoritativeRegion: string | undefined;
}

/**
 * Merges an object of the source with the stored one. The record of the last import is the base of the merge: the side
 * that has changed since wins, and changes on both sides are a conflict.
 * @throws if the object is not valid in this region
 */
export function importObject(tx: StateTransaction, source: SourceObject, options: ObjectImport): ImportResult {
  const { name, kind, context, overwrite, authoritativeRegion } = options;
  const { key } = source;
  const row = tx.get(kind.table, key);
  const revision = hash('sha256', source.revision, 'base64');
  const record = tx.get(IMPORT_RECORDS, importKey({ kind: name, key }));
  const userIndex = kind.userIndex === undefined ? row?.modifyIndex : kind.userIndex(tx, key);
  const isDeleted = record !== undefined && row === undefined;
  const isChanged = userIndex !== undefined && userIndex > (record?.modifyIndex ?? -1);
  if (record?.revision === revision && !overwrite) {
    return { key, outcome: 'unchanged', omissions: isChanged || isDeleted ? [] : record.omissions };
  }
  if (source.isShared === true && authoritativeRegion !== undefined) {
    if (row !== undefined || source.prepare(tx, context).isSame) return { key, outcome: 'unchanged' };
    return { key, outcome: 'refused', reason: `it is replicated from region ${authoritativeRegion}: import it there` };
  }
  const { isSame, omissions = [], ...prepared } = source.prepare(tx, context);
  if (!isSame && !overwrite && (isChanged || isDeleted)) {
    return { key, outcome: 'conflict', reason: conflictReason(record !== undefined, isDeleted) };
  }
  if (!isSame) prepared.write(tx);
  // A built-in object has no row, and would count as deleted.
  if (!isSame || (row !== undefined && record?.revision !== revision)) {
    tx.put(IMPORT_RECORDS, { kind: name, key, revision, omissions });
  }
  return { key, outcome: isSame ? 'unchanged' : row === undefined ? 'created' : 'updated', omissions };
}

function conflictReason(wasImported: boolean, isDeleted: boolean): string {
  if (!wasImported) return 'Steppe already has one with other content';
  return `since the last import, it was changed on Nomad and ${isDeleted ? 'deleted' : 'changed'} on Steppe`;
}
