import type { TaskGroup } from '@steppe/domain';
import { INGRESS_JOB } from '@steppe/domain/internal';
import { JOB_VERSIONS, JOBS, type StateReader } from '@steppe/state';
import { HOST_VOLUMES, jobKey, jobVersionKey } from '@steppe/state/internal';
import { readServedNamespaces } from '../domains/ingress-policy.js';

/** Where the ingress belongs. It is derived from its job and its volume, which outlast its allocations. */
export interface IngressPlace {
  readonly group: TaskGroup;
  readonly nodeIds: readonly string[];
  /** The namespaces that the ingress serves. */
  readonly namespaces: readonly string[];
}

/** `undefined` unless the ingress is meant to run */
export function readIngressPlace(reader: StateReader): IngressPlace | undefined {
  // Every evaluation reads this, so a corrupt row must not make it throw.
  const row = reader.get(JOBS, jobKey(INGRESS_JOB));
  const job = row && reader.get(JOB_VERSIONS, jobVersionKey(row, row.version));
  const group = job?.taskGroups[0];
  if (job === undefined || job.stop || group === undefined || group.count === 0) return undefined;
  const volumes = Object.values(group.volumes)
    .flatMap(({ source }) => [...reader.find(HOST_VOLUMES, 'name', source)])
    .filter(({ namespace }) => namespace === job.namespace);
  return { group, nodeIds: volumes.map(({ nodeId }) => nodeId), namespaces: readServedNamespaces(reader) };
}

export const groupOn = (place: IngressPlace | undefined, nodeId: string): TaskGroup | undefined =>
  place?.nodeIds.includes(nodeId) === true ? place.group : undefined;
