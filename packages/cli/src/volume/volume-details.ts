import type { CSIVolume, HostVolume } from '@steppe/api';
import { formatBytes } from '@steppe/values/internal';
import { allocTable } from '../alloc/alloc-table.js';
import { displayId, orNone } from '../format/cells.js';
import { formatColumns, formatKeyValues } from '../format/columns.js';
import { section, tableSection } from '../format/section.js';
import { healthCounts, segmentsText } from '../plugin/plugin-details.js';

interface DisplayOptions {
  readonly isVerbose: boolean;
  readonly isShort: boolean;
}

export const hostVolumeDetails = (volume: HostVolume, { isVerbose, isShort }: DisplayOptions): string =>
  [
    formatKeyValues([
      ['ID', volume.ID],
      ['Name', volume.Name],
      ['Namespace', volume.Namespace],
      ['Plugin ID', orNone(volume.PluginID)],
      ['Node ID', volume.NodeID],
      ['Node Pool', volume.NodePool],
      ['State', volume.State],
      ['Host Path', volume.HostPath],
    ]),
    ...pendingHint(volume),
    capabilities(volume),
    ...(isShort ? [] : [allocations(volume, isVerbose)]),
  ].join('\n\n');

/** A pending volume with a host path has already been created, so its directory may have gone missing. */
const pendingHint = ({ State, HostPath, NodeID }: HostVolume): readonly string[] =>
  State === 'pending' && HostPath !== ''
    ? [
        `Its node does not offer it. If \`steppe node status ${displayId(NodeID, false)}\` says that its directory is missing,\nput that back, or create an empty one to continue without the data.`,
      ]
    : [];

export function csiVolumeDetails(volume: CSIVolume, { isVerbose, isShort }: DisplayOptions): string {
  const summary = formatKeyValues([
    ['ID', volume.ID],
    ['Name', orNone(volume.Name)],
    ['Namespace', volume.Namespace],
    ['External ID', orNone(volume.ExternalID)],
    ['Plugin ID', volume.PluginID],
    ['Provider', orNone(volume.Provider)],
    ['Version', orNone(volume.ProviderVersion)],
    ['Capacity', formatBytes(volume.Capacity)],
    ['Schedulable', `${volume.Schedulable}`],
    ...(volume.Deleting ? ([['Deleting', 'true']] as const) : []),
    ...healthCounts(volume),
    ['Access Mode', orNone(volume.AccessMode)],
    ['Attachment Mode', orNone(volume.AttachmentMode)],
    ['Mount Options', mountOptionsText(volume.MountOptions)],
  ]);
  if (isShort) return summary;
  // Nomad's list has nulls.
  const topologies = (volume.Topologies ?? []).flatMap((each, at) =>
    each ? [[`${at}`.padStart(2, '0'), segmentsText(each.Segments)]] : [],
  );
  return [
    summary,
    ...tableSection('Topologies', ['Topology', 'Segments'], topologies),
    capabilities(volume),
    ...pendingAttachments([volume], isVerbose),
    allocations(volume, isVerbose),
  ].join('\n\n');
}

/** The section about volumes that are being attached or detached, if there are any. */
export const pendingAttachments = (
  volumes: readonly Pick<CSIVolume, 'ID' | 'Attachments'>[],
  isVerbose: boolean,
): readonly string[] =>
  tableSection(
    'Pending Attachments',
    ['Volume ID', 'Node ID', 'Node Name', 'Status', 'Problem'],
    volumes.flatMap(({ ID, Attachments }) =>
      (Attachments ?? [])
        .filter(({ Status, Problem }) => Status !== 'attached' || Problem !== '')
        .map(({ NodeID, NodeName, Status, Problem }) => [
          ID,
          displayId(NodeID, isVerbose),
          NodeName,
          Status,
          orNone(Problem),
        ]),
    ),
  );

/** Later options override earlier ones. Flags are never shown, because they may contain passwords. */
export function mountOptionsText(
  ...options: readonly (Partial<CSIVolume['MountOptions']> | null | undefined)[]
): string {
  const type = options.findLast((each) => each?.FSType)?.FSType;
  const hasFlags = options.some((each) => (each?.MountFlags ?? []).length > 0);
  return orNone([...(type ? [`fs_type: ${type}`] : []), ...(hasFlags ? ['flags: [REDACTED]'] : [])].join(' '));
}

function capabilities({ RequestedCapabilities }: CSIVolume | HostVolume): string {
  const rows = (RequestedCapabilities ?? []).map((each) => [each.AccessMode, each.AttachmentMode]);
  return section('Capabilities', formatColumns([['Access Mode', 'Attachment Mode'], ...rows]));
}

const allocations = ({ Allocations }: CSIVolume | HostVolume, isVerbose: boolean): string =>
  section('Allocations', allocTable(Allocations ?? [], { isVerbose, nowMs: Date.now() }));
