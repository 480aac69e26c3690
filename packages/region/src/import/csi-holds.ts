import { claimsConflict, type CsiClaim } from '@steppe/domain/csi/internal';
import type { StateReader, StateTransaction } from '@steppe/state';
import { csiVolumeKey, IMPORT_RECORDS, importKey, type CsiVolumeRow } from '@steppe/state/internal';
import { aliasesOf } from '../csi/shared-storage.js';
import type { ImportResult } from './import-result.js';

// A hold is an import record whose revision lists the access modes in which Nomad uses a volume. It is not part of the
// volume's row, so that neither a conflict nor a new registration loses it.
const kind = 'csi-holds';

/** Without access modes, the hold ends. */
export function putCsiHold(tx: StateTransaction, key: string, accessModes: readonly string[]): ImportResult {
  const revision = [...new Set(accessModes)].toSorted().join(',');
  const stored = tx.get(IMPORT_RECORDS, importKey({ kind, key }));
  if ((stored?.revision ?? '') === revision) return { key, outcome: 'unchanged' };
  if (revision === '') tx.delete(IMPORT_RECORDS, importKey({ kind, key }));
  else tx.put(IMPORT_RECORDS, { kind, key, revision, omissions: [] });
  return { key, outcome: stored === undefined ? 'created' : 'updated' };
}

/** Why Nomad's use of a volume rules out a claim or, without one, its deletion. */
export function csiHoldProblem(
  reader: StateReader,
  volume: CsiVolumeRow,
  claim?: Pick<CsiClaim, 'readOnly' | 'accessMode'>,
): string | undefined {
  const isHeld = [volume, ...aliasesOf(reader, volume)]
    .flatMap(
      ({ namespace, id }) => reader.get(IMPORT_RECORDS, importKey({ kind, key: csiVolumeKey(namespace, id) })) ?? [],
    )
    .flatMap(({ revision }) => revision.split(','))
    .some((accessMode) => claim === undefined || claimsConflict(claim, { accessMode, readOnly: false }, false));
  return isHeld
    ? 'Nomad used the volume at the last import: stop its jobs there, and repeat "steppe import nomad"'
    : undefined;
}
