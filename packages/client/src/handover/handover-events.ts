import type { Predecessor } from '@steppe/domain/internal';
import type { TransferSummary } from '../alloc-fs/disk/unpack.js';
import type { UntimedEvent } from '../task-events.js';

/** Reasons can come from another node. */
const MAX_REASON_LENGTH = 512;

const event = (type: string, text: string, previous?: string): UntimedEvent => ({
  type,
  message: text,
  displayMessage: text,
  details: previous === undefined ? {} : { previous_alloc: previous },
});

const WAITING = 'Waiting for previous allocation';
const DISK = 'Ephemeral Disk';

const named = ({ id, nodeName }: Predecessor): string =>
  `previous allocation ${id.slice(0, 8)} on node ${JSON.stringify(nodeName)}`;

const cut = (reason: string): string => reason.slice(0, MAX_REASON_LENGTH);

function describe({ files, bytes, omitted, demoted }: TransferSummary): string {
  return [
    `files: ${files}, ${(bytes / 1024 ** 2).toFixed(1)} MiB`,
    ...(omitted === 0 ? [] : [`special files or directories left out: ${omitted}`]),
    ...(demoted === 0 ? [] : [`setuid or setgid bits removed: ${demoted}`]),
  ].join('; ');
}

/** Task events of a handover. Nomad has none: it only logs. */
export const HANDOVER_EVENTS = {
  waiting: (from: Predecessor) => event(WAITING, `Waiting for ${named(from)} to stop`, from.id),
  tookOver: (from: Predecessor) => event(DISK, `Took over the data of ${named(from)}`, from.id),
  tookBack: () => event(DISK, 'Took the data back from a replacement that the restored state does not have'),
  migrating: (from: Predecessor) => event(DISK, `Migrating the data of ${named(from)}`, from.id),
  retrying: (from: Predecessor, reason: string) =>
    event(DISK, `Failed to migrate the data of ${named(from)}, retrying: ${cut(reason)}`, from.id),
  migrated: (from: Predecessor, summary: TransferSummary) =>
    event(DISK, `Migrated the data of ${named(from)} (${describe(summary)})`, from.id),
  unavailable: (from: Predecessor | undefined, reason: string) =>
    event(
      'Ephemeral Disk Unavailable',
      `Starting without ${from === undefined ? 'previous data' : `the data of ${named(from)}`}: ${cut(reason)}`,
      from?.id,
    ),
} as const;
