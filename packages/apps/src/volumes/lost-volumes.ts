// This module replaces the lost volumes of a stopped app for a restore. Until a volume is restored, the app's record
// has two entries for it. An entry without an ID lets the servers create the volume. An entry with the lost volume's ID
// makes the servers and all commands refuse to start the app.
import { unlessMissing } from '@steppe/api/internal';
import { randomUUID } from 'node:crypto';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import { constraintsOf } from '../jobs/app-runtime.js';
import { readRecord, updateRecord } from '../record/app-record.js';
import type { DeployedApp } from '../record/app-state.js';
import { createVolume, abandonVolume, withCurrentVolumes } from './app-volumes.js';
import { isUnrestored, volumeProblem } from './own-volumes.js';
import { keyOf, volumesNamed } from './volume-names.js';

type Entries = DeployedApp['record']['Volumes'];

/**
 * Replaces all lost volumes at once, because an allocation mounts all volumes of its app. A volume whose node is still
 * in the region does not count as lost, because it may have newer data than any backup.
 * @throws APP_REFUSED
 */
export async function replaceLostVolumes(session: Session, app: DeployedApp): Promise<DeployedApp> {
  const { client, report } = session;
  const { runtime } = app.spec;
  const sources = runtime.volumes.map(({ source }) => source);
  const lost = sources.filter((source) => ['missing', 'unavailable'].includes(volumeProblem(app, source)?.kind ?? ''));
  if (lost.length === 0) return app;
  const old = lost.flatMap((source) => volumesNamed(app, source));
  for (const { Name, NodeID: id } of old)
    if ((await unlessMissing(client.get('/v1/node/{id}', { id }))) !== undefined)
      throw appError(
        'APP_REFUSED',
        `The volume ${Name} is on the node ${id.slice(0, 8)}, which may return with newer data. If that machine is lost for good, run \`steppe machine remove ${id}\` first.`,
      );
  const entries = lost.flatMap((Source) => {
    const entry = { Name: keyOf(Source), Source, ID: '', NodeID: '' };
    const recorded = app.record.Volumes.find((each) => each.Source === Source && each.ID !== '');
    return [entry, recorded ?? { ...entry, ID: randomUUID() }];
  });
  const Volumes = [...entries, ...app.record.Volumes.filter(({ Source }) => !lost.includes(Source))];
  await updateRecord(client, app, { Volumes });
  for (const volume of old) await abandonVolume(session, volume);
  let nodeId = app.volumes?.find(({ Name }) => sources.includes(Name) && !lost.includes(Name))?.NodeID;
  for (const name of lost) {
    nodeId = await createVolume(client, { name, constraints: constraintsOf(runtime), nodeId });
    report({ type: 'notice', message: `Created the volume ${name} on node ${nodeId.slice(0, 8)}.` });
  }
  return { ...withEntries(app, Volumes), volumes: (await withCurrentVolumes(client, app)).volumes };
}

/** Hides the record's entries for unrestored volumes, so that the allocation of a restore may mount them. */
export const withoutRestoreMarks = (app: DeployedApp): DeployedApp =>
  withEntries(
    app,
    app.record.Volumes.filter(({ Source }) => !isUnrestored(app, Source)),
  );

/**
 * Marks a volume as unrestored. That keeps the app from starting while a restore swaps the volume's files, and after an
 * interrupted swap.
 * @returns false if the volume is already marked
 */
export async function markUnrestored({ client }: Session, app: DeployedApp, source: string): Promise<boolean> {
  const [volume] = volumesNamed(app, source);
  const now = withEntries(app, (await readRecord(client, app))?.Volumes ?? []);
  if (volume === undefined || isUnrestored(now, source)) return false;
  const entries = [randomUUID(), volume.ID].map((ID) => ({
    Name: keyOf(source),
    Source: source,
    ID,
    NodeID: volume.NodeID,
  }));
  await updateRecord(client, app, {
    Volumes: [...entries, ...now.record.Volumes.filter(({ Source }) => Source !== source)],
  });
  return true;
}

/**
 * Marks a volume as restored, so that the app may start on it.
 * @returns the names of the volumes that still need a restore
 */
export async function markRestored({ client }: Session, app: DeployedApp, source: string): Promise<readonly string[]> {
  const [volume] = volumesNamed(app, source);
  // The record is read again, because a concurrent restore may have finished another volume.
  const now = withEntries(app, (await readRecord(client, app))?.Volumes ?? []);
  if (volume !== undefined && isUnrestored(now, source)) {
    const entry = { Name: keyOf(source), Source: source, ID: volume.ID, NodeID: volume.NodeID };
    const Volumes = [entry, ...now.record.Volumes.filter(({ Source }) => Source !== source)];
    await updateRecord(client, app, { Volumes });
  }
  const others = app.spec.runtime.volumes.filter((each) => each.source !== source && isUnrestored(now, each.source));
  return others.map((each) => keyOf(each.source));
}

const withEntries = (app: DeployedApp, Volumes: Entries): DeployedApp => ({
  ...app,
  record: { ...app.record, Volumes },
});
