import type { DiskSpace } from '@steppe/config/internal';
import { formatBytes } from '@steppe/values/internal';
import type { Subject } from '../subject.js';
import type { Finding, Severity } from './check.js';

const GIB = 2 ** 30;
/** A disk is low below this fraction of its space or inodes, and for space also below this amount. */
const CRITICAL = { fraction: 0.03, bytes: GIB };
const WARNING = { fraction: 0.1, bytes: 20 * GIB };

const COLLECTION_HINT = '`steppe system gc` lets nodes delete the files of ended allocations.';

/** A small share of a large disk is still plenty, so both the share and the amount must be low. */
function spaceSeverity({ sizeBytes, availableBytes }: DiskSpace): Severity | undefined {
  if (availableBytes < Math.min(CRITICAL.fraction * sizeBytes, CRITICAL.bytes)) return 'critical';
  return availableBytes < Math.min(WARNING.fraction * sizeBytes, WARNING.bytes) ? 'warning' : undefined;
}

function inodeSeverity({ inodes, freeInodes }: DiskSpace): Severity | undefined {
  if (freeInodes < CRITICAL.fraction * inodes) return 'critical';
  return freeInodes < WARNING.fraction * inodes ? 'warning' : undefined;
}

export function diskFindings(subject: Subject, disk: DiskSpace): readonly Finding[] {
  const { path, sizeBytes, availableBytes, inodes, freeInodes } = disk;
  const finding = (severity: Severity | undefined, free: string, remedy: string): readonly Finding[] =>
    severity === undefined
      ? []
      : [{ severity, subject, part: path, cause: `The file system of ${path} has only ${free} free`, remedy }];
  return [
    ...finding(
      spaceSeverity(disk),
      `${formatBytes(availableBytes)} of ${formatBytes(sizeBytes)}`,
      `Free space, or enlarge it. ${COLLECTION_HINT}`,
    ),
    ...finding(
      inodeSeverity(disk),
      `${freeInodes} of ${inodes} inodes`,
      `Delete small files, which \`du --inodes\` finds. ${COLLECTION_HINT}`,
    ),
  ];
}
