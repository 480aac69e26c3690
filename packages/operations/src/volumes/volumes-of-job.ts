// Finds the volumes that a restore of one job or app concerns.
import type { ApiClient, Job, NodeListStub } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import {
  configuredVolume,
  configuredVolumesOf,
  listDynamicVolumes,
  ownSourcesOf,
  readVolumeStatus,
  releaseVolume,
  revertDump,
  type KnownVolume,
  type Session,
} from '@steppe/apps/internal';
import { decodeNodeNotices, parseAppVolume } from '@steppe/domain/internal';
import { sourcesOfJob } from './job-volumes.js';
import type { WantedVolume } from './restore-backups.js';

export interface JobName {
  readonly namespace: string;
  readonly id: string;
}

/** @param from - the job or app whose backups are restored, if that is another one */
export async function listWantedVolumes(
  client: ApiClient,
  job: Job,
  { nodes, from }: { readonly nodes: readonly NodeListStub[]; readonly from?: JobName | undefined },
): Promise<readonly WantedVolume[]> {
  const { Namespace: namespace } = job;
  const places = [...sourcesOfJob(job)];
  const names = new Set(places.map(([, name]) => name));
  const dynamic = await listDynamicVolumes(client, namespace, ({ name }) => names.has(name));
  const other = from && (await unlessMissing(client.get('/v1/job/{id}', from)));
  const wanted: WantedVolume[] = [];
  for (const name of names) {
    const all = [...dynamic.filter((each) => each.name === name), ...(await findConfigured(client, nodes, name))];
    const origins = all.length === 0 ? [undefined] : [...new Set(all.map(({ origin }) => origin))];
    // The backups of an app outlive it, so its volumes are named without reading it.
    const foreign = ownSourcesOf(job).includes(name)
      ? `steppe-${from?.id}--${parseAppVolume(name)?.name}`
      : other && sourcesOfJob(other).get(places.find(([, each]) => each === name)?.[0] ?? '');
    for (const origin of origins) {
      const line = all.filter((each) => each.origin === origin);
      // A job with one volume of the name may also get the backups of a volume that was deleted and created again.
      const scopes = origins.length === 1 ? [origin, undefined] : [origin];
      const own = scopes.flatMap((each) =>
        [namespace, ''].map((within) => ({ name, namespace: within, origin: each })),
      );
      const sources = from === undefined ? own : foreign ? [{ name: foreign, namespace: from.namespace }] : [];
      wanted.push({ name, namespace, origin, line, sources, jobs: [job] });
    }
  }
  return wanted;
}

/** A node does not offer a held volume, so the nodes that hold any are asked for it. */
async function findConfigured(
  client: ApiClient,
  nodes: readonly NodeListStub[],
  name: string,
): Promise<readonly KnownVolume[]> {
  const found: KnownVolume[] = nodes
    .flatMap(configuredVolumesOf)
    .filter((each) => each.name === name && !each.isReadOnly);
  for (const { ID, StatusDescription } of nodes) {
    if (!decodeNodeNotices(StatusDescription).some(({ kind }) => kind === 'held-volume')) continue;
    const volume = configuredVolume(name, ID);
    if ((await readVolumeStatus({ client }, volume).catch(() => undefined))?.IsHeld === true) found.push(volume);
  }
  return found;
}

/**
 * Gives up an unfinished restore or move. It releases the oldest volume of a line, unless one is in service. A dump
 * that was not loaded gives way to the earlier files.
 * @returns the released volume, and whether it has its earlier files again
 */
export async function cancelHold(
  session: Session,
  { line }: WantedVolume,
): Promise<{ readonly released?: KnownVolume | undefined; readonly isReverted?: boolean }> {
  const held: KnownVolume[] = [];
  for (const volume of line) {
    const status = await readVolumeStatus(session, volume).catch(() => undefined);
    if (status?.HasDump === true) return { released: volume, isReverted: await revertDump(session, volume) };
    if (status?.IsHeld === false) return {};
    if (status !== undefined) held.push(volume);
  }
  const [released] = held;
  if (released !== undefined) await releaseVolume(session, released);
  return { released };
}
