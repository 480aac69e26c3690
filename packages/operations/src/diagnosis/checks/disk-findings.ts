import type { DiskSpace } from '@steppe/config/internal';
import { formatBytes } from '@steppe/values/internal';
import type { Subject } from '../subject.js';
import type { Finding, Severity } from './check.js';

const GIB = 2 ** 30;

/** A small share of a large disk is still plenty, so both the share and the amount must be low. */
function spaceSeverity({ sizeBytes, availableBytes }: DiskSpace): Severity | undefined {
  if (availableBytes < Math.min(0.03 * sizeBytes, GIB)) return 'critical';
  return availableBytes < Math.min(0.1 * sizeBytes, 20 * GIB) ? 'warning' : undefined;
}

function inodeSeverity({ inodes, freeInodes }: DiskSpace): Severity | undefined {
  if (freeInodes < 0.03 * inodes) return 'critical';
  return freeInodes < 0.1 * inodes ? 'warning' : undefined;
}

export function diskFindings(subject: Subject, disk: DiskSpace): readonly Finding[] {
  const { path, sizeBytes, availableBytes, inodes, freeInodes } = disk;
  const finding = (severity: Severity | undefined, free: string, remedy: string): readonly Finding[] =>
    severity === undefined
      ? []
      : [{ severity, subject, part: path, cause: `The file system of ${path} has only ${free} free`, remedy }];
  const collect = '`steppe system gc` lets nodes delete the files of ended allocations.';
  return [
    ...finding(
      spaceSeverity(disk),
      `${formatBytes(availableBytes)} of ${formatBytes(sizeBytes)}`,
      `Free space, or enlarge it. ${collect}`,
    ),
    ...finding(
      inodeSeverity(disk),
      `${freeInodes} of ${inodes} inodes`,
      `Delete small files, which \`du --inodes\` finds. ${collect}`,
    ),
  ];
}
