// Moves volumes to another node with their current data. A first copy is made while their jobs run, so that these are
// down only while the changes since then are copied.
import {
  createSuccessor,
  describeVolume,
  holdVolume,
  readVolume,
  readVolumeStatus,
  recordSuccession,
  releaseAll,
  releaseVolume,
  stopUsers,
  writeVolume,
  type KnownVolume,
  type VolumeAddress,
} from '@steppe/apps/internal';
import type { ArchiveReport } from '@steppe/domain/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import type { TransferSession } from './transfer-session.js';

/** A file that is mapped into memory can change for some time after the kernel has last updated its times. */
const CHANGE_MARGIN_MS = 60_000;

export interface Move {
  readonly from: KnownVolume;
  /** The namespace of the successor. */
  readonly namespace: string;
  /** The successor that an interrupted move has created, or an empty volume in the other node's configuration. */
  readonly to: VolumeAddress | undefined;
}

interface Copy {
  readonly from: KnownVolume;
  readonly to: VolumeAddress;
  /** The last copy needs only what has changed since this time. It is missing if there is no first copy. */
  readonly since: number | undefined;
}

/**
 * At any moment, only one volume of each pair is not held, or none. A successor that is released while its predecessor
 * is held has all data, so a repeated move leaves it alone.
 * @returns the successors, in the order of the moves
 */
export async function moveVolumes(
  session: TransferSession,
  moves: readonly Move[],
  nodeId: string,
): Promise<readonly VolumeAddress[]> {
  const pairs: Pick<Copy, 'from' | 'to'>[] = [];
  const copies: Copy[] = [];
  const inService: VolumeAddress[] = [];
  for (const { from, namespace, to: existing } of moves) {
    const to = existing ?? (await createSuccessor(session.client, { ...from, namespace }, nodeId));
    const [source, target] = [await readVolumeStatus(session, from), await readVolumeStatus(session, to)];
    pairs.push({ from, to });
    if (source.IsHeld && !target.IsHeld) continue;
    if (!target.IsHeld && !target.IsEmpty)
      throw new Error(`Both nodes have files in ${describeVolume(from)}. Delete the spare volume.`);
    await holdVolume(session, to);
    if (!source.IsHeld) inService.push(from);
    const first = source.IsHeld ? undefined : await copy(session, 'Copying', { from, to, since: undefined });
    copies.push({ from, to, since: first && Math.max(0, Math.floor(first.StartedMs - CHANGE_MARGIN_MS)) });
  }
  try {
    await finishCopies(session, copies);
  } catch (error) {
    // No successor has been released, so the jobs can go on where they were.
    await releaseAll(session, inService);
    throw error;
  }
  for (const { to } of copies) await releaseVolume(session, to);
  for (const { from, to } of pairs) await recordSuccession(session, { volume: to, predecessor: from });
  return pairs.map(({ to }) => to);
}

async function finishCopies(session: TransferSession, copies: readonly Copy[]): Promise<void> {
  const sources = copies.map(({ from }) => from);
  for (const volume of sources) await holdVolume(session, volume);
  await stopUsers(session, [...sources, ...copies.map(({ to }) => to)]);
  for (const each of copies) {
    const whole = (): Promise<ArchiveReport> => copy(session, 'Copying all of', { ...each, since: 0 });
    // The first copy lacks files that were moved while it was made.
    const { Torn } = await (each.since ? copy(session, 'Copying the changes of', each).catch(whole) : whole());
    if (Torn !== '') throw new Error(`The copy of ${describeVolume(each.from)} is not complete, because ${Torn}.`);
  }
}

async function copy(session: TransferSession, verb: string, { from, to, since }: Copy): Promise<ArchiveReport> {
  let report: ArchiveReport | undefined;
  const tar = readVolume(session, from, { since, onReport: (given) => (report = given) });
  await withErrorPrefix(`Error copying ${describeVolume(from)}: `, () =>
    writeVolume(session, to, session.track(`${verb} ${describeVolume(from)}`, tar), false),
  );
  if (report === undefined) throw new Error(`The copy of ${describeVolume(from)} has ended early.`);
  return report;
}
