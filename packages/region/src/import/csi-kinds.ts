import { integer, list, object, text } from '@steppe/domain';
import { textList, textMap, wireSchema } from '@steppe/domain/internal';
import { CSI_TOPOLOGY_WIRE, CSI_VOLUME_SPEC_WIRE, type CsiVolumeSpec } from '@steppe/domain/csi/internal';
import type { StateReader } from '@steppe/state';
import { CSI_VOLUMES, csiVolumeKey, IMPORT_RECORDS, importKey } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { csiClaimsOf } from '../csi/claims.js';
import { refused } from '../csi/refusals.js';
import { openVolumeSecrets, sealVolumeSecrets, type VolumeSecrets } from '../csi/volume-secrets.js';
import {
  isEmpty,
  isSameJson,
  isTooLarge,
  settingsOf,
  specProblem,
  updateProblem,
  type VolumeSettings,
} from '../csi/volume-spec.js';
import { readNamespace } from '../jobs/store-job.js';
import type { ObjectKind, PreparedObject } from './object-kind.js';

const ADDITIONS_WIRE = wireSchema({
  capacity: integer('Capacity'),
  // Nomad pads this list with nulls.
  topologies: list('Topologies', {
    ...CSI_TOPOLOGY_WIRE,
    decode: (item, path) => CSI_TOPOLOGY_WIRE.decode(item ?? {}, path),
  }),
  file: object('File', wireSchema({ secrets: textMap('Secrets'), mountFlags: textList('MountFlags') })),
});
const HOLD_WIRE = wireSchema({ namespace: text('Namespace'), id: text('ID'), accessModes: textList('AccessModes') });

const MAX_HOLD_BYTES = 512;
const NO_SECRETS = 'its secrets, if it has any: Nomad hides them. Name its file with -volume-file';
const NO_FLAGS = 'its mount flags: Nomad hides them. Name a file that has them with -volume-file';

interface SourceVolume {
  readonly key: string;
  readonly spec: CsiVolumeSpec;
  readonly settings: VolumeSettings;
  readonly hasFlags: boolean;
  readonly file: VolumeSecrets | undefined;
}

/** Only writes the row, so no plugin is needed, and no disk is touched. */
export const CSI_VOLUME_KIND: ObjectKind = {
  table: CSI_VOLUMES,
  decode(json) {
    const spec = CSI_VOLUME_SPEC_WIRE.decode(json, 'Volume');
    const { capacity, topologies: listed, file } = ADDITIONS_WIRE.decode(json, 'Volume');
    // An empty topology would match every node.
    const topologies = listed.map(({ segments }) => segments).filter((segments) => !isEmpty(segments));
    const settings = { ...settingsOf(spec), capacity, topologies };
    const key = csiVolumeKey(spec.namespace, spec.id);
    const hasFlags = !isEmpty(spec.mountOptions?.mountFlags ?? []);
    return {
      key,
      revision: JSON.stringify([settings, hasFlags]),
      hasUnversionedSecrets: file !== undefined,
      prepare: (reader) => preparedVolume(reader, { key, spec, settings, hasFlags, file }),
    };
  },
  // Only users set the time. The rotation of a root key writes the row, too.
  userIndex(reader, key) {
    const row = reader.get(CSI_VOLUMES, key);
    return row?.modifyTimeMs === 0 ? undefined : row?.modifyIndex;
  },
};

function preparedVolume(reader: StateReader, { key, spec, settings, hasFlags, file }: SourceVolume): PreparedObject {
  const { namespace, id } = spec;
  const problem = specProblem(spec);
  if (problem !== undefined) throw refused(problem);
  if (isTooLarge([settings.topologies, file])) throw refused('its topologies and secrets are too large');
  if (readNamespace(reader, namespace) === undefined)
    throw refused(`its namespace ${goQuote(namespace)} does not exist`);
  const stored = reader.get(CSI_VOLUMES, key);
  const before = stored && openVolumeSecrets(reader, stored);
  const hidden = file ?? before ?? { secrets: {}, mountFlags: [] };
  const earlier = reader.get(IMPORT_RECORDS, importKey({ kind: 'csi-volumes', key }))?.omissions ?? [];
  const hasHadFile = file !== undefined || (before !== undefined && !earlier.includes(NO_SECRETS));
  return {
    isSame: stored !== undefined && isSameJson([{ ...stored, ...settings }, hidden], [stored, before]),
    omissions: [
      ...(!hasHadFile && isEmpty(hidden.secrets) ? [NO_SECRETS] : []),
      ...(hasFlags && isEmpty(hidden.mountFlags) ? [NO_FLAGS] : []),
    ],
    write(tx) {
      if (stored?.isDeleting === true) throw refused('it is being deleted on Steppe');
      // A job that was released too early may be waiting for its mount flags.
      const obstacle =
        stored && updateProblem(stored, spec, { claims: csiClaimsOf(tx, namespace, id), hasNewFlags: false });
      if (obstacle !== undefined) throw refused(`${obstacle}. Deregister it on Steppe, and import with -overwrite`);
      const { createTimeMs = 0, needsNodeExpansion = false } = stored ?? {};
      tx.put(CSI_VOLUMES, {
        ...settings,
        ...sealVolumeSecrets(tx, hidden),
        needsNodeExpansion,
        createTimeMs,
        modifyTimeMs: 0,
      });
    },
  };
}

export function decodeCsiHold(json: unknown): { readonly key: string; readonly accessModes: readonly string[] } {
  const { namespace, id, accessModes } = HOLD_WIRE.decode(json, 'Hold');
  const key = csiVolumeKey(namespace, id);
  if (Buffer.byteLength(key + accessModes.join()) > MAX_HOLD_BYTES || /\p{Cc}/u.test(key)) {
    throw refused('its ID is too long or has control characters');
  }
  return { key, accessModes };
}
