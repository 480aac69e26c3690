import type { Allocation, JobKey } from '@steppe/domain';
import type { VolumeClaim } from '@steppe/domain/internal';
import type { SchedulingState } from '@steppe/scheduler';
import { groupFinder } from '@steppe/scheduler/internal';
import type { StateReader, StateStore, StateTransaction } from '@steppe/state';
import { ALLOCATIONS, HOST_VOLUMES, IMPORT_RECORDS, importKey, jobKey, VOLUME_CLAIMS } from '@steppe/state/internal';
import { createHash } from 'node:crypto';
import { writeEach } from '../scheduling/write-in-batches.js';

/** Claims the sticky volumes of new allocations for their groups. Existing claims are kept. */
export function claimVolumes(tx: StateTransaction, allocations: readonly Allocation[], state: SchedulingState): void {
  const groupOf = groupFinder(state);
  for (const allocation of allocations) {
    if (allocation.createIndex !== 0) continue;
    for (const { type, source, sticky } of Object.values(groupOf(allocation)?.volumes ?? {})) {
      const volumeId =
        sticky && type === 'host' ? state.node(allocation.nodeId)?.hostVolumes?.[source]?.created?.id : undefined;
      if (volumeId === undefined) continue;
      const { namespace, jobId, taskGroup, id: allocationId, name: allocationName } = allocation;
      const claim = { namespace, jobId, taskGroup, volumeId, volumeName: source };
      tx.put(VOLUME_CLAIMS, { ...claim, id: claimId(claim), allocationId, allocationName });
    }
  }
}

/** Copies the names of allocations that are about to be collected into the claims of earlier releases, which have none. */
export function nameClaims(tx: StateTransaction, key: JobKey, allocationIds: ReadonlySet<string>): void {
  const named = new Set<string>();
  for (const claim of [...tx.find(VOLUME_CLAIMS, 'job', jobKey(key))].toSorted(
    (a, b) => b.modifyIndex - a.modifyIndex,
  )) {
    const last = tx.get(ALLOCATIONS, claim.allocationId);
    const allocationName = claim.allocationName ?? (last?.deploymentStatus?.canary === true ? undefined : last?.name);
    // A name that has used several volumes keeps the last one.
    const owner = JSON.stringify([claim.volumeName, allocationName]);
    if (allocationName !== claim.allocationName && !named.has(owner) && allocationIds.has(claim.allocationId))
      tx.put(VOLUME_CLAIMS, { ...claim, allocationName });
    named.add(owner);
  }
}

/** Deterministic for a group and a volume, so that a retried write cannot create a second claim. */
export function claimId(claim: Pick<VolumeClaim, 'namespace' | 'jobId' | 'taskGroup' | 'volumeId'>): string {
  const { namespace, jobId, taskGroup, volumeId } = claim;
  const digest = createHash('sha256')
    .update(JSON.stringify([namespace, jobId, taskGroup, volumeId]))
    .digest('hex');
  return [8, 12, 16, 20, 32].map((end, at, ends) => digest.slice(ends[at - 1] ?? 0, end)).join('-');
}

export const claimsOfJob = (reader: StateReader, key: JobKey): Iterable<VolumeClaim> =>
  reader.find(VOLUME_CLAIMS, 'job', jobKey(key));

export function deleteClaimsOfJob(tx: StateTransaction, key: JobKey): void {
  for (const { id } of claimsOfJob(tx, key)) purgeClaim(tx, id);
}

/** Deletes a claim of a purged job. An import that brings the job back must also bring the claim. */
export function purgeClaim(tx: StateTransaction, id: string): void {
  tx.delete(VOLUME_CLAIMS, id);
  tx.delete(IMPORT_RECORDS, importKey({ kind: 'volume-claims', key: id }));
}

/** Deletes a volume that is not in use. Groups that have claimed it may then claim others. */
export function deleteVolume(tx: StateTransaction, volumeId: string): void {
  tx.delete(HOST_VOLUMES, volumeId);
  for (const { id } of tx.find(VOLUME_CLAIMS, 'volume', volumeId)) tx.delete(VOLUME_CLAIMS, id);
}

/**
 * Deletes claims in batches, because they can be too many for {@link deleteVolume}.
 * @param shouldDelete - runs in each transaction
 */
export async function deleteClaimsOfVolumes<Volume extends { readonly id: string }>(
  state: StateStore,
  volumes: readonly Volume[],
  shouldDelete: (reader: StateReader, volume: Volume) => boolean,
): Promise<void> {
  const snapshot = state.snapshot();
  const claims = volumes.flatMap((volume) =>
    Array.from(snapshot.find(VOLUME_CLAIMS, 'volume', volume.id), ({ id }) => ({ id, volume })),
  );
  await writeEach(state, claims, (tx, { id, volume }) => {
    if (shouldDelete(tx, volume)) tx.delete(VOLUME_CLAIMS, id);
  });
}
