// Finds what a run saves. It starts from the volumes and reads no list of jobs with their content, so the jobs of a
// team cannot make it large.
import type { ApiClient } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import {
  configuredVolumesOf,
  listDynamicVolumes,
  ownSourcesOf,
  readVolumeStatus,
  type KnownVolume,
} from '@steppe/apps/internal';
import { INGRESS_JOB, parseAppVolume } from '@steppe/domain/internal';
import { oneLine, wildcardMatcher } from '@steppe/values/internal';
import { volumeRecordName, type RecordKey } from './backup-records.js';
import { BACKUPS_JOB } from './stored-secrets.js';

interface TargetBase {
  /** The namespace whose turn it takes. It is empty for a configured volume. */
  readonly namespace: string;
  readonly label: string;
  readonly record: RecordKey;
}

export interface AppTarget extends TargetBase {
  readonly app: string;
  /** The names of the app's host volumes that are saved. */
  readonly sources: readonly string[];
}

interface VolumeTarget extends TargetBase {
  readonly volume: KnownVolume;
}

export type BackupTarget = AppTarget | VolumeTarget;

export interface VolumeSurvey {
  readonly targets: readonly BackupTarget[];
  /** A volume in a node's configuration has no namespace, and a CSI volume has no node. */
  readonly leftOut: readonly Readonly<Record<'Name' | 'Namespace' | 'NodeID' | 'Reason', string>>[];
}

interface Scope {
  /** Patterns of `NAME` or `NAMESPACE/NAME`. */
  readonly exclude: readonly string[];
  /** The apps that have had backups. Such an app stays a target if its volumes are gone, so that this is reported. */
  readonly recorded: readonly RecordKey[];
}

export async function surveyVolumes(client: ApiClient, { exclude, recorded }: Scope): Promise<VolumeSurvey> {
  const matchers = exclude.map((pattern) => wildcardMatcher(pattern));
  const isExcluded = ({ name, namespace }: Pick<KnownVolume, 'name' | 'namespace'>): boolean =>
    matchers.some((matches) => matches(name) || matches(`${namespace}/${name}`));
  const reasons = new Map<KnownVolume, string>();
  // The ingress keeps its certificates in variables too.
  const dynamic = await listDynamicVolumes(client, '*', ({ namespace }) => namespace !== INGRESS_JOB.namespace);
  const configured = (await client.get('/v1/nodes', {})).flatMap(configuredVolumesOf);
  for (const volume of configured) {
    if (volume.isReadOnly) reasons.set(volume, 'it is read-only');
    else if ((await readVolumeStatus({ client }, volume).catch(() => undefined))?.IsDirectory === false)
      reasons.set(volume, 'it is no directory');
  }
  for (const volume of [...dynamic, ...configured])
    if (volume.optsOut || isExcluded(volume)) reasons.set(volume, volume.optsOut ? 'it opts out' : 'it is excluded');

  const keyOf = (namespace: string, name: string): string => `${namespace}/${name}`;
  const skipped = new Set([...reasons.keys()].map(({ namespace, name }) => keyOf(namespace, name)));
  const owners = dynamic.flatMap(({ name, namespace }) => {
    const app = parseAppVolume(name)?.app;
    return app === undefined ? [] : [{ namespace, app }];
  });
  const apps: AppTarget[] = [];
  for (const [label, record] of new Map(
    [...owners, ...recorded].map((each) => [keyOf(each.namespace, each.app), each]),
  )) {
    const { namespace, app } = record;
    const job = await unlessMissing(client.get('/v1/job/{id}', { namespace, id: app }));
    const sources = ownSourcesOf(job).filter(
      (name) => !skipped.has(keyOf(namespace, name)) && !isExcluded({ name, namespace }),
    );
    if (sources.length > 0) apps.push({ namespace, app, sources, label: oneLine(label), record: { namespace, app } });
  }
  const ofApps = new Set(apps.flatMap(({ namespace, sources }) => sources.map((name) => keyOf(namespace, name))));
  // A successor has the record of its predecessor, and replaces it here.
  const others = new Map(
    [...dynamic, ...configured]
      .filter((volume) => !reasons.has(volume) && !ofApps.has(keyOf(volume.namespace, volume.name)))
      .map((volume) => [volumeRecordName(volume), volume]),
  );
  const volumes = Array.from(others, ([app, volume]): VolumeTarget => {
    const { namespace, name, nodeId } = volume;
    const label = oneLine(`volume ${namespace === '' ? name : keyOf(namespace, name)} on ${nodeId.slice(0, 8)}`);
    return { namespace, volume, label, record: { namespace: BACKUPS_JOB.namespace, app } };
  });
  return {
    targets: [...apps, ...volumes],
    leftOut: Array.from(reasons, ([{ name, namespace, nodeId }, Reason]) => ({
      Name: name,
      Namespace: namespace,
      NodeID: nodeId,
      Reason,
    })),
  };
}
