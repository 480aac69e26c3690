// Reads back the repository. restic stores each piece of data once, so a new backup is only as good as the old pieces
// that it refers to.
import type { BackupRecord } from '@steppe/apps/internal';
import type { Restic } from '../restic.js';

/** The repository is read in this many parts, one for each day. */
export const PARTS = 28;
const DAY_MS = 86_400_000;
/** A daily run may be this late, as when the clocks go back, and still counts as one day. */
const SLACK_MS = 2 * 3_600_000;

type Progress = Pick<BackupRecord, 'checkedPart' | 'checkedMs'>;

/** The parts that are due, counted from 1. A run makes up for the days without one. */
export function dueParts({ checkedPart = 0, checkedMs }: Progress, nowMs: number): readonly number[] {
  const days = Math.ceil((nowMs - (checkedMs ?? nowMs) - SLACK_MS) / DAY_MS);
  return Array.from({ length: Math.min(Math.max(days, 1), PARTS) }, (_, at) => ((checkedPart + at) % PARTS) + 1);
}

/**
 * Checks the structure of the whole repository, and the data of some parts.
 * @returns restic's findings, or `undefined` if there are none
 */
export async function findCorruption(
  restic: Pick<Restic, 'check'>,
  parts: readonly number[],
): Promise<string | undefined> {
  for (const subset of parts.length === PARTS ? ['1/1'] : parts.map((part) => `${part}/${PARTS}`)) {
    const findings = await restic.check(subset);
    if (findings !== undefined) return findings;
  }
  return undefined;
}
