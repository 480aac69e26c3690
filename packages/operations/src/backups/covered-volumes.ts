import type { ApiClient } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { isAppService, marksOf } from '@steppe/domain/apps/internal';
import { INGRESS_JOB } from '@steppe/domain/internal';
import { mapLimit } from '@steppe/runtime/internal';

const CONCURRENCY = 8;

export interface AppWithVolumes {
  readonly namespace: string;
  readonly app: string;
  /** The names of the host volumes that it mounts. */
  readonly sources: readonly string[];
}

export interface VolumeSurvey {
  readonly apps: readonly AppWithVolumes[];
  /**
   * The volumes that no app mounts. A volume in a node's configuration has no namespace, and a CSI volume has no node.
   */
  readonly others: readonly Readonly<Record<'Name' | 'Namespace' | 'NodeID', string>>[];
}

/** Lists the apps of all namespaces that mount volumes, including stopped apps. */
export async function listAppsWithVolumes(client: ApiClient): Promise<readonly AppWithVolumes[]> {
  const jobs = await client.get('/v1/jobs', { namespace: '*', meta: true });
  const services = jobs.filter((job) => isAppService(marksOf(job)));
  const apps = await mapLimit(services, CONCURRENCY, async ({ Namespace: namespace, ID: id }) => {
    const groups = (await unlessMissing(client.get('/v1/job/{id}', { namespace, id })))?.TaskGroups ?? [];
    const sources = groups.flatMap(({ Volumes }) => Object.values(Volumes ?? {}).map(({ Source }) => Source));
    return { namespace, app: id, sources };
  });
  return apps.filter(({ sources }) => sources.length > 0);
}

export async function listVolumes(client: ApiClient): Promise<VolumeSurvey> {
  const [apps, created, csi, nodes] = await Promise.all([
    listAppsWithVolumes(client),
    client.get('/v1/volumes', { type: 'host', namespace: '*' }),
    client.get('/v1/volumes?type=csi', { namespace: '*' }),
    client.get('/v1/nodes', {}),
  ]);
  const isCovered = (name: string, within: string): boolean =>
    // The ingress keeps its certificates in variables too.
    within === INGRESS_JOB.namespace ||
    apps.some(({ namespace, sources }) => namespace === within && sources.includes(name));
  const others = [
    ...created.filter(({ Name, Namespace }) => !isCovered(Name, Namespace)),
    ...(csi ?? []).map(({ ID, Namespace }) => ({ Name: ID, Namespace, NodeID: '' })),
    ...nodes.flatMap(({ ID: NodeID, HostVolumes }) =>
      Object.entries(HostVolumes ?? {}).flatMap(([Name, { ID }]) => (ID ? [] : [{ Name, Namespace: '', NodeID }])),
    ),
  ];
  return { apps, others: others.map(({ Name, Namespace, NodeID }) => ({ Name, Namespace, NodeID })) };
}
