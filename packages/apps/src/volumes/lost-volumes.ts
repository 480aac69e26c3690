// Replaces the lost volumes of a stopped app for a restore. Until one is filled, the record has two entries for it: one without
// an ID lets the servers create it, and one with the lost ID makes the servers and every command refuse to start the app on it.
import { unlessMissing } from '@steppe/api/internal';
import { randomUUID } from 'node:crypto';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import { constraintsOf } from '../jobs/app-runtime.js';
import { readRecord, updateRecord } from '../record/app-record.js';
import type { DeployedApp } from '../record/app-state.js';
import { createVolume, giveUp, withCurrentVolumes } from './app-volumes.js';
import { isUnfilled, volumeProblem } from './own-volumes.js';
import { keyOf, volumesNamed } from './volume-names.js';

type Entries = DeployedApp['record']['Volumes'];

/**
 * Replaces all that are lost, because an allocation mounts all volumes of its app. A volume whose node is still in the region
 * is not lost: it may have newer data than any backup.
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
  for (const volume of old) await giveUp(session, volume);
  let nodeId = app.volumes?.find(({ Name }) => sources.includes(Name) && !lost.includes(Name))?.NodeID;
  for (const name of lost) {
    nodeId = await createVolume(client, { name, constraints: constraintsOf(runtime), nodeId });
    report({ type: 'notice', message: `Created the volume ${name} on node ${nodeId.slice(0, 8)}.` });
  }
  return { ...withEntries(app, Volumes), volumes: (await withCurrentVolumes(client, app)).volumes };
}

/** The app as the allocation of a restore may use it, with the volumes that are not filled yet. */
export const despiteUnfilled = (app: DeployedApp): DeployedApp =>
  withEntries(
    app,
    app.record.Volumes.filter(({ Source }) => !isUnfilled(app, Source)),
  );

/** Keeps the app from starting while a restore exchanges the files of a volume, and if that is cut off. @returns false if it is unfilled already */
export async function recordExchange({ client }: Session, app: DeployedApp, source: string): Promise<boolean> {
  const [volume] = volumesNamed(app, source);
  const now = withEntries(app, (await readRecord(client, app))?.Volumes ?? []);
  if (volume === undefined || isUnfilled(now, source)) return false;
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

/** Lets the app start on a volume that has been restored. @returns the names of those that are still unfilled */
export async function recordFilled({ client }: Session, app: DeployedApp, source: string): Promise<readonly string[]> {
  const [volume] = volumesNamed(app, source);
  // Another restore may have filled another volume meanwhile.
  const now = withEntries(app, (await readRecord(client, app))?.Volumes ?? []);
  if (volume !== undefined && isUnfilled(now, source)) {
    const entry = { Name: keyOf(source), Source: source, ID: volume.ID, NodeID: volume.NodeID };
    const Volumes = [entry, ...now.record.Volumes.filter(({ Source }) => Source !== source)];
    await updateRecord(client, app, { Volumes });
  }
  const others = app.spec.runtime.volumes.filter((each) => each.source !== source && isUnfilled(now, each.source));
  return others.map((each) => keyOf(each.source));
}

const withEntries = (app: DeployedApp, Volumes: Entries): DeployedApp => ({
  ...app,
  record: { ...app.record, Volumes },
});
