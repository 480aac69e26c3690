import type { App, HostVolumeStub, Job } from '@steppe/api';
import { isAppService, marksOf } from '@steppe/domain/apps/internal';

/** Why an app must not start on one of its volumes. */
export interface VolumeFault {
  readonly kind: 'missing' | 'duplicate' | 'node-down' | 'not-offered' | 'replaced';
  /** A sentence that begins in lower case and has no full stop. */
  readonly cause: string;
  /** The volume of that name, unless it is missing. */
  readonly volume: HostVolumeStub | undefined;
}

interface AppVolumes {
  readonly record: App;
  /** The versions of the app's service job. */
  readonly versions: readonly Job[];
  readonly volumes: readonly HostVolumeStub[];
}

export const sourcesOf = ({ TaskGroups }: Job): readonly string[] =>
  (TaskGroups ?? []).flatMap(({ Volumes }) => Object.values(Volumes ?? {}).map(({ Source }) => Source));

/** Checks that a host volume is the one that holds an app's data. An intact or new volume has no fault. */
export function findVolumeFault({ record, versions, volumes }: AppVolumes, source: string): VolumeFault | undefined {
  const recorded = record.Volumes.find(({ Source, ID }) => Source === source && ID !== '');
  const [volume, ...others] = volumes.filter(({ Name }) => Name === source);
  const fault = (kind: VolumeFault['kind'], cause: string): VolumeFault => ({ kind, cause, volume });
  if (volume === undefined) {
    const wasMounted = versions.some((job) => isAppService(marksOf(job)) && sourcesOf(job).includes(source));
    return recorded !== undefined || wasMounted ? fault('missing', `the volume ${source} no longer exists`) : undefined;
  }
  if (others.length > 0) return fault('duplicate', `several nodes have a volume ${source}, so the data would be split`);
  const node = volume.NodeID.slice(0, 8);
  if (volume.State === 'unavailable')
    return fault('node-down', `the volume ${source} is on the node ${node}, which is down or has been removed`);
  if (volume.State !== 'ready') return fault('not-offered', `the volume ${source} is not offered by its node ${node}`);
  // A volume without a plugin is accepted, because whoever registers a directory has put the data there.
  if (recorded === undefined || recorded.ID === volume.ID || volume.PluginID === '') return undefined;
  return fault('replaced', `the volume ${source} has been replaced by another of that name, on the node ${node}`);
}
