import type { Allocation, AllocResourceUsage, CpuStats, MemoryStats, TaskState } from '@steppe/api';
import { goQuote } from '@steppe/values';
import { formatBytes, MIB } from '@steppe/values/internal';
import { orNone } from '../format/cells.js';
import { formatColumns, formatKeyValues } from '../format/columns.js';
import { section } from '../format/section.js';
import { formatTime } from '../format/time.js';
import { jsonField } from '../shared/json-field.js';
import { tasksOf } from './alloc-lookup.js';
import { used } from './alloc-usage.js';
import { csiVolumeSection, type CsiVolumes } from './alloc-volumes.js';

interface DisplayOptions {
  /** Whether to show all measured values. */
  readonly withStats: boolean;
  readonly usage: AllocResourceUsage | undefined;
  readonly volumes: CsiVolumes | undefined;
}

const NEWEST_EVENTS = 10;

/** A table with the state of each task. */
export const taskTable = (alloc: Allocation): string =>
  formatColumns([
    ['Name', 'State', 'Last Event', 'Time', 'Lifecycle'],
    ...orderedTasks(alloc).map(({ name, lifecycle }) => {
      const state = alloc.TaskStates?.[name];
      const event = state?.Events?.at(-1);
      return [
        name,
        state?.State ?? 'pending',
        event?.Type ?? '<none>',
        formatTime(event?.Time),
        lifecycle === '' ? 'main' : lifecycle,
      ];
    }),
  ]);

/** The resources, usage and events of each task. */
export const taskSections = (alloc: Allocation, shown: DisplayOptions): readonly string[] =>
  orderedTasks(alloc).flatMap(({ name, lifecycle }) => {
    const state = alloc.TaskStates?.[name];
    const kind = lifecycle === '' ? '' : ` (${lifecycle})`;
    const title = `Task ${goQuote(name)}${kind} is ${goQuote(state?.State ?? 'pending')}`;
    return [
      section(`${title}\nTask Resources:`, resourceTable(alloc, name, shown.usage)),
      ...runtimeSections(shown.usage, name),
      ...(shown.withStats ? statsSections(shown.usage, name) : []),
      ...csiVolumeSection(alloc, name, shown.volumes),
      ...(state === undefined ? [] : stateSections(state)),
    ];
  });

interface ShownTask {
  readonly name: string;
  /** Such as `prestart sidecar`; empty for main tasks. */
  readonly lifecycle: string;
}

/** The tasks in Nomad's order: those that run before or after the main tasks, then sidecars, then main tasks. */
function orderedTasks(alloc: Allocation): readonly ShownTask[] {
  const group = (alloc.Job?.TaskGroups ?? []).find(({ Name }) => Name === alloc.TaskGroup);
  const order = ({ lifecycle }: ShownTask): number => {
    if (lifecycle === '') return 2;
    return lifecycle.endsWith('sidecar') ? 1 : 0;
  };
  return tasksOf(alloc)
    .map((name) => {
      const { Hook, Sidecar } = group?.Tasks?.find(({ Name }) => Name === name)?.Lifecycle ?? {};
      return { name, lifecycle: Hook === undefined ? '' : `${Hook}${Sidecar === true ? ' sidecar' : ''}` };
    })
    .toSorted((a, b) => order(a) - order(b) || (a.name < b.name ? -1 : 1));
}

function stateSections(state: TaskState): readonly string[] {
  const times = formatKeyValues([
    ['Started At', formatTime(state.StartedAt)],
    ['Finished At', formatTime(state.FinishedAt)],
    ['Total Restarts', `${state.Restarts}`],
    ['Last Restart', formatTime(state.LastRestart)],
  ]);
  return [section('Task Events:', times), section('Recent Events:', eventTable(state))];
}

function resourceTable(
  { AllocatedResources }: Allocation,
  task: string,
  usage: AllocResourceUsage | undefined,
): string {
  const { Cpu, Memory } = AllocatedResources?.Tasks?.[task] ?? {};
  const measured = usage?.Tasks?.[task]?.ResourceUsage;
  const { ticks = 0, memory = 0 } = used(measured);
  return formatColumns([
    // Ports belong to the group, so this column is always empty.
    ['CPU', 'Memory', 'Disk', 'Addresses'],
    [
      `${measured ? `${Math.floor(ticks)}/` : ''}${Cpu?.CpuShares ?? 0} MHz`,
      `${measured ? `${formatBytes(memory)}/` : ''}${formatBytes((Memory?.MemoryMB ?? 0) * MIB)}`,
      formatBytes((AllocatedResources?.Shared?.DiskMB ?? 0) * MIB),
      '',
    ],
  ]);
}

function runtimeSections(usage: AllocResourceUsage | undefined, task: string): readonly string[] {
  const stats = usage?.Tasks?.[task]?.RuntimeStats;
  if (stats === undefined) return [];
  const delays = [stats.EventLoopDelayP50, stats.EventLoopDelayP99, stats.EventLoopDelayMax];
  const table = formatColumns([
    ['Heap', 'Event Loop Delay p50', 'p99', 'Max'],
    [`${formatBytes(stats.HeapUsed)}/${formatBytes(stats.HeapLimit)}`, ...delays.map((ms) => `${ms} ms`)],
  ]);
  return [section('Node.js Runtime:', table)];
}

function statsSections(usage: AllocResourceUsage | undefined, task: string): readonly string[] {
  const measured = usage?.Tasks?.[task]?.ResourceUsage;
  if (!measured) return [];
  return [
    section(
      'Memory Stats',
      statsText(measured.MemoryStats, (value) => formatBytes(value)),
    ),
    section('CPU Stats', statsText(measured.CpuStats, cpuStat)),
  ];
}

const cpuStat = (value: number, name: string): string =>
  /Mode$|^Percent$/.test(name) ? `${value.toFixed(2)}%` : `${Math.round(value * 100) / 100}`;

/** The values that the node lists as measured, if it does. */
function statsText(
  stats: CpuStats | MemoryStats | null | undefined,
  format: (value: number, name: string) => string,
): string {
  const names = stats?.Measured ?? Object.keys(stats ?? {});
  const shown = names.toSorted().flatMap((name) => {
    const value = jsonField(stats, name.replaceAll(' ', ''));
    return typeof value === 'number' ? [[name, format(value, name)] as const] : [];
  });
  return formatColumns([shown.map(([name]) => name), shown.map(([, value]) => value)]);
}

/** Events of a task, newest first. */
const eventTable = ({ Events }: TaskState): string =>
  formatColumns([
    ['Time', 'Type', 'Description'],
    ...(Events ?? [])
      .slice(-NEWEST_EVENTS)
      .toReversed()
      .map(({ Time, Type, DisplayMessage, Message }) => [
        formatTime(Time),
        Type,
        orNone(DisplayMessage || Message || ''),
      ]),
  ]);
