import type { CSIPlugin } from '@steppe/api';
import { allocTable } from '../alloc/alloc-table.js';
import { displayId, orNone } from '../format/cells.js';
import { formatKeyValues } from '../format/columns.js';
import { section, tableSection } from '../format/section.js';

const CONTROLLER_CAPABILITIES = {
  ATTACH_READONLY: 'SupportsReadOnlyAttach',
  CLONE_VOLUME: 'SupportsClone',
  CONTROLLER_ATTACH_DETACH: 'SupportsAttachDetach',
  CREATE_DELETE_SNAPSHOT: 'SupportsCreateDeleteSnapshot',
  CREATE_DELETE_VOLUME: 'SupportsCreateDelete',
  EXPAND_VOLUME: 'SupportsExpand',
  GET_CAPACITY: 'SupportsGetCapacity',
  GET_VOLUME: 'SupportsGet',
  LIST_SNAPSHOTS: 'SupportsListSnapshots',
  LIST_VOLUMES: 'SupportsListVolumes',
  LIST_VOLUMES_PUBLISHED_NODES: 'SupportsListVolumesAttachedNodes',
  VOLUME_CONDITION: 'SupportsCondition',
} as const;

const NODE_CAPABILITIES = {
  EXPAND_VOLUME: 'SupportsExpand',
  GET_VOLUME_STATS: 'SupportsStats',
  STAGE_UNSTAGE_VOLUME: 'RequiresNodeStageVolume',
  VOLUME_ACCESSIBILITY_CONSTRAINTS: 'RequiresTopologies',
  VOLUME_CONDITION: 'SupportsCondition',
} as const;

export function pluginDetails(
  plugin: CSIPlugin,
  { isVerbose, isShort }: { readonly isVerbose: boolean; readonly isShort: boolean },
): string {
  const summary = formatKeyValues([
    ['ID', plugin.ID],
    ['Provider', orNone(plugin.Provider)],
    ['Version', orNone(plugin.Version)],
    ...healthCounts(plugin),
  ]);
  if (isShort) return summary;
  const unhealthy = Object.entries({ controller: plugin.Controllers, node: plugin.Nodes }).flatMap(([type, byNode]) =>
    Object.entries(byNode ?? {})
      .filter(([, { Healthy }]) => !Healthy)
      .map(([id, { HealthDescription }]) => [displayId(id, isVerbose), type, orNone(HealthDescription)]),
  );
  return [
    summary,
    ...(isVerbose ? verboseSections(plugin) : []),
    ...tableSection('Unhealthy Instances', ['Node ID', 'Type', 'Problem'], unhealthy),
    section('Allocations', allocTable(plugin.Allocations ?? [], { isVerbose, nowMs: Date.now() })),
  ].join('\n\n');
}

export const healthCounts = (
  counts: Pick<CSIPlugin, `${'Controllers' | 'Nodes'}${'Healthy' | 'Expected'}`>,
): readonly (readonly [string, string])[] => [
  ['Controllers Healthy', `${counts.ControllersHealthy}`],
  ['Controllers Expected', `${counts.ControllersExpected}`],
  ['Nodes Healthy', `${counts.NodesHealthy}`],
  ['Nodes Expected', `${counts.NodesExpected}`],
];

export const segmentsText = (segments: Readonly<Record<string, string>> | null | undefined): string =>
  Object.entries(segments ?? {})
    .map((pair) => pair.join('='))
    .toSorted()
    .join(', ');

function verboseSections({ Controllers, Nodes }: CSIPlugin): readonly string[] {
  const controllers = Object.values(Controllers ?? {}).map(({ ControllerInfo }) => ({ ...ControllerInfo }));
  const nodes = Object.values(Nodes ?? {}).map(({ NodeInfo, RequiresTopologies }) => ({
    ...NodeInfo,
    RequiresTopologies,
  }));
  const topologies = Object.entries(Nodes ?? {})
    .map(([id, { NodeInfo }]) => [displayId(id, false), segmentsText(NodeInfo?.AccessibleTopology?.Segments)])
    .filter(([, segments]) => segments !== '');
  return [
    ...capabilitySection('Controller Capabilities', CONTROLLER_CAPABILITIES, controllers),
    ...capabilitySection('Node Capabilities', NODE_CAPABILITIES, nodes),
    ...tableSection('Accessible Topologies', ['Node ID', 'Accessible Topology'], topologies),
  ];
}

function capabilitySection<Instance>(
  title: string,
  fields: Readonly<Record<string, NoInfer<keyof Instance>>>,
  instances: readonly Instance[],
): readonly string[] {
  const present = Object.entries(fields).filter(([, field]) => instances.some((each) => each[field] === true));
  return present.length === 0 ? [] : [section(title, present.map(([name]) => `  ${name}`).join('\n'))];
}
