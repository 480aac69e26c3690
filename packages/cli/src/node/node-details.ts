import type { CSIVolumeListStub, DriverInfo, Node, NodeEvent } from '@steppe/api';
import { formatDurationMs } from '@steppe/values/internal';
import { orNone } from '../format/cells.js';
import { formatColumns, formatKeyValues } from '../format/columns.js';
import { section, tableSection } from '../format/section.js';

interface DisplayOptions {
  readonly isVerbose: boolean;
  readonly isShort: boolean;
  /** Seconds since the host started, if known. */
  readonly uptime: number | undefined;
  /** The CSI volumes of its running allocations. */
  readonly volumeIds: readonly string[];
  /** For the verbose form. */
  readonly volumes: readonly CSIVolumeListStub[];
}

/** Summary, drivers and events of a node. */
export function nodeDetails(node: Node, { isVerbose, isShort, uptime, volumeIds, volumes }: DisplayOptions): string {
  const drivers = byName(node.Drivers);
  const summary = formatKeyValues([
    ['ID', node.ID],
    ['Name', node.Name],
    ['Node Pool', node.NodePool],
    ['Class', orNone(node.NodeClass)],
    ['DC', node.Datacenter],
    ...(node.JoinTokenID ? ([['Join Token', node.JoinTokenID]] as const) : []),
    ['Drain', `${node.Drain}`],
    ['Eligibility', node.SchedulingEligibility],
    ['Status', node.Unheard === true ? 'unheard' : node.Status],
    ['CSI Controllers', names(node.CSIControllerPlugins)],
    ['CSI Drivers', names(node.CSINodePlugins)],
    ...(uptime === undefined ? [] : ([['Uptime', formatDurationMs(uptime * 1_000)]] as const)),
    ...(isVerbose && !isShort
      ? []
      : ([
          ['Host Volumes', names(node.HostVolumes)],
          ['Host Networks', names(node.HostNetworks)],
          ['CSI Volumes', orNone([...new Set(volumeIds)].toSorted().join(','))],
          [isShort ? 'Drivers' : 'Driver Status', orNone(driverSummary(drivers))],
        ] as const)),
  ]);
  if (isShort) return summary;
  return [
    summary,
    ...volumeSection(volumes),
    ...(isVerbose ? [section('Drivers', driverTable(drivers))] : []),
    section('Node Events', eventTable(node.Events ?? [], isVerbose)),
  ].join('\n\n');
}

/** Attributes and metadata of a node. */
export const nodeProperties = ({ Attributes, Meta }: Node): string =>
  [section('Attributes', pairs(Attributes)), section('Meta', pairs(Meta))].join('\n\n');

const byName = <T>(map: Readonly<Record<string, T>> | null): readonly (readonly [string, T])[] =>
  Object.entries(map ?? {}).toSorted(([a], [b]) => (a < b ? -1 : 1));

const names = (map: object | null): string =>
  orNone(
    Object.keys(map ?? {})
      .toSorted()
      .join(','),
  );

const pairs = (map: Readonly<Record<string, string>> | null): string => formatKeyValues(byName(map));

const volumeSection = (volumes: readonly CSIVolumeListStub[]): readonly string[] =>
  tableSection(
    'CSI Volumes',
    ['ID', 'Name', 'Namespace', 'Plugin ID', 'Schedulable', 'Provider', 'Access Mode'],
    volumes.map(({ ID, Name, Namespace, PluginID, Schedulable, Provider, AccessMode }) =>
      [ID, Name, Namespace, PluginID, `${Schedulable}`, Provider, AccessMode].map(orNone),
    ),
  );

type Drivers = readonly (readonly [string, DriverInfo])[];

const driverSummary = (drivers: Drivers): string =>
  drivers
    .filter(([, { Detected }]) => Detected)
    .map(([name, { Healthy }]) => (Healthy ? name : `${name} (unhealthy)`))
    .join(',');

const driverTable = (drivers: Drivers): string =>
  formatColumns([
    ['Driver', 'Detected', 'Healthy', 'Message', 'Time'],
    ...drivers.map(([name, { Detected, Healthy, HealthDescription, UpdateTime }]) => [
      name,
      `${Detected}`,
      `${Healthy}`,
      orNone(HealthDescription),
      toSeconds(UpdateTime),
    ]),
  ]);

/** Events of a node, newest first. */
const eventTable = (events: readonly NodeEvent[], isVerbose: boolean): string =>
  formatColumns([
    ['Time', 'Subsystem', 'Message', ...(isVerbose ? ['Details'] : [])],
    ...events.toReversed().map(({ Timestamp, Subsystem, Message, Details }) => {
      const driver = Details?.['driver'];
      const details = byName(Details).map(([key, value]) => `${key}: ${value}`);
      const cells = [toSeconds(Timestamp), driver === undefined ? Subsystem : `${Subsystem}: ${driver}`, Message];
      return isVerbose ? [...cells, orNone(details.join(', '))] : cells;
    }),
  ]);

/** A timestamp without fractions of a second. */
const toSeconds = (timestamp: string | null): string => orNone((timestamp ?? '').replace(/\.\d+/, ''));
