import type { HostCPUStats, HostDiskStats, HostMemoryStats, HostStats } from '@steppe/api';
import { formatBytes } from '@steppe/values/internal';
import { formatColumns, formatKeyValues } from '../format/columns.js';
import { section } from '../format/section.js';

interface DisplayOptions {
  /** CPU capacity of the node, MHz. */
  readonly cpuShares: number;
  /** Whether to show each processor and disk. */
  readonly withStats: boolean;
}

/** Sections with the resource usage of a host. */
export function nodeUsage(usage: HostStats, { cpuShares, withStats }: DisplayOptions): string {
  const { AllocDirStats: disk, CPUTicksConsumed, Memory: memory } = usage;
  const utilization = formatColumns([
    ['CPU', 'Memory', 'Disk'],
    [
      `${Math.round(CPUTicksConsumed ?? 0)}/${cpuShares} MHz`,
      memory ? `${formatBytes(memory.Used)}/${formatBytes(memory.Total)}` : '',
      disk ? `${formatBytes(disk.Used)}/${formatBytes(disk.Size)}` : '',
    ],
  ]);
  const parts = [section('Host Resource Utilization', utilization)];
  if (withStats) {
    parts.push(section('CPU Stats', (usage.CPU ?? []).map(cpuText).join('\n\n')));
    if (memory) parts.push(section('Memory Stats', memoryText(memory)));
    parts.push(section('Disk Stats', (usage.DiskStats ?? []).map(diskText).join('\n\n')));
  }
  return parts.join('\n\n');
}

const cpuText = ({ CPU, User, System, Idle }: HostCPUStats): string =>
  formatKeyValues([
    ['CPU', CPU],
    ['User', percentText(User)],
    ['System', percentText(System)],
    ['Idle', percentText(Idle)],
  ]);

const memoryText = ({ Total, Available, Used, Free }: HostMemoryStats): string =>
  formatKeyValues([
    ['Total', formatBytes(Total)],
    ['Available', formatBytes(Available)],
    ['Used', formatBytes(Used)],
    ['Free', formatBytes(Free)],
  ]);

const diskText = ({
  Device,
  Mountpoint,
  Size,
  Used,
  Available,
  UsedPercent,
  InodesUsedPercent,
}: HostDiskStats): string =>
  formatKeyValues([
    ['Device', Device],
    ['MountPoint', Mountpoint],
    ['Size', formatBytes(Size)],
    ['Used', formatBytes(Used)],
    ['Available', formatBytes(Available)],
    ['Used Percent', percentText(UsedPercent)],
    ['Inodes Percent', percentText(InodesUsedPercent)],
  ]);

const percentText = (percent: number): string => `${percent.toFixed(2)}%`;
