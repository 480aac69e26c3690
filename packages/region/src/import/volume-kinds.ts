import { isUuid } from '@steppe/domain';
import { DYNAMIC_VOLUME_WIRE, VOLUME_CLAIM_WIRE, type DynamicVolume, type VolumeClaim } from '@steppe/domain/internal';
import { JOBS, type StateReader } from '@steppe/state';
import { HOST_VOLUMES, jobKey, VOLUME_CLAIMS } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { regionError } from '../errors.js';
import { readNamespace } from '../jobs/store-job.js';
import { requireUpdate } from '../volumes/host-volumes.js';
import { claimId } from '../volumes/volume-claims.js';
import { roomProblem } from '../volumes/volume-limits.js';
import { volumeProblem } from '../volumes/volume-problems.js';
import { NO_INDEXES, type ObjectKind, type PreparedObject } from './object-kind.js';

const refused = (reason: string): Error => regionError('VOLUME_REFUSED', reason);

/** Leaves out what the servers and the node maintain. */
const contentOf = (volume: DynamicVolume): string =>
  DYNAMIC_VOLUME_WIRE.write({ ...volume, ...NO_INDEXES, state: '', capacityBytes: 0, modifyTimeMs: 0 });

export const VOLUME_KIND: ObjectKind = {
  table: HOST_VOLUMES,
  decode(json) {
    // Without a plugin, the node uses the existing directory. A plugin would create an empty one in its own place.
    const given = { ...DYNAMIC_VOLUME_WIRE.decode(json, 'Volume'), pluginId: '', state: '' };
    return { key: given.id, revision: contentOf(given), prepare: (reader) => preparedVolume(reader, given) };
  },
};

function preparedVolume(reader: StateReader, given: DynamicVolume): PreparedObject {
  const { id, name, namespace, nodeId, hostPath } = given;
  const problem = volumeProblem(given) ?? roomProblem(reader, given);
  if (problem !== undefined) throw refused(problem);
  if (!isUuid(id) || nodeId === '' || hostPath === '') throw refused('a volume needs an ID, a node and a host path');
  if (readNamespace(reader, namespace) === undefined) {
    throw refused(`volume ${goQuote(name)} is in nonexistent namespace ${goQuote(namespace)}`);
  }
  const rival = [...reader.find(HOST_VOLUMES, 'node', nodeId)].find((each) => each.name === name && each.id !== id);
  if (rival !== undefined) throw refused(`volume ${rival.id} has the name ${goQuote(name)} on node ${nodeId}`);
  const stored = reader.get(HOST_VOLUMES, id);
  return {
    isSame: stored !== undefined && contentOf(stored) === contentOf(given),
    write(tx) {
      if (stored !== undefined) requireUpdate(tx, stored, given);
      tx.put(HOST_VOLUMES, { ...given, step: 'keep', problem: '' });
    },
  };
}

export const CLAIM_KIND: ObjectKind = {
  table: VOLUME_CLAIMS,
  decode(json) {
    const given = VOLUME_CLAIM_WIRE.decode(json, 'VolumeClaim');
    const claim = { ...given, id: claimId(given), allocationId: '' };
    return { key: claim.id, revision: '', prepare: (reader) => preparedClaim(reader, claim) };
  },
};

function preparedClaim(reader: StateReader, claim: VolumeClaim): PreparedObject {
  const { id, namespace, jobId, volumeId } = claim;
  if (reader.get(JOBS, jobKey({ namespace, id: jobId })) === undefined) {
    throw refused(`its job ${goQuote(jobId)} does not exist`);
  }
  if (reader.get(HOST_VOLUMES, volumeId) === undefined) throw refused(`its volume ${volumeId} does not exist`);
  return { isSame: reader.get(VOLUME_CLAIMS, id) !== undefined, write: (tx) => tx.put(VOLUME_CLAIMS, claim) };
}
