import type { CSIVolume, CSIVolumeInput } from '@steppe/api';

export const CSI_ACCESS_MODES = [
  'single-node-writer',
  'single-node-reader-only',
  'multi-node-reader-only',
  'multi-node-single-writer',
  'multi-node-multi-writer',
] as const;

/** The fields of the form for a new CSI volume that hold text. Lists and maps have one entry per line. */
export const EMPTY_TEXTS = {
  id: '',
  name: '',
  sourceId: '',
  capacityMin: '',
  capacityMax: '',
  fsType: '',
  mountFlags: '',
  parameters: '',
  secrets: '',
  context: '',
  topology: '',
};

export interface CsiVolumeForm extends Readonly<typeof EMPTY_TEXTS> {
  readonly namespace: string;
  readonly plugin: string;
  /** What `sourceId` names. */
  readonly source: 'empty' | 'snapshot' | 'clone' | 'existing';
  readonly modes: readonly string[];
  readonly attachmentMode: string;
}

/** @throws an `Error` that names the invalid field */
export function csiVolumeOf(form: CsiVolumeForm): CSIVolumeInput {
  const { id, source, attachmentMode: AttachmentMode } = form;
  const sourceId = form.sourceId.trim();
  const Segments = pairsIn(form.topology, 'Topology');
  return {
    ID: id,
    Namespace: form.namespace,
    Name: form.name || defaultName(form),
    PluginID: form.plugin,
    RequestedCapabilities: form.modes.map((AccessMode) => ({ AccessMode, AttachmentMode })),
    Parameters: pairsIn(form.parameters, 'Parameters'),
    Secrets: pairsIn(form.secrets, 'Secrets'),
    ...(AttachmentMode === 'file-system' && {
      MountOptions: { FSType: form.fsType.trim(), MountFlags: linesIn(form.mountFlags) },
    }),
    ...(Object.keys(Segments).length > 0 && { RequestedTopologies: { Required: [{ Segments }] } }),
    ...(source === 'snapshot' && { SnapshotID: sourceId }),
    ...(source === 'clone' && { CloneID: sourceId }),
    ...(source === 'existing'
      ? { ExternalID: sourceId, Context: pairsIn(form.context, 'Context') }
      : { RequestedCapacityMin: bytesIn(form.capacityMin), RequestedCapacityMax: bytesIn(form.capacityMax) }),
  };
}

/** Plugins know no namespaces, and answer a name that they have seen with the same disk. */
export const defaultName = ({ id, namespace }: Pick<CsiVolumeForm, 'id' | 'namespace'>): string =>
  namespace === 'default' ? id : `${namespace}-${id}`;

/** The request that expands a volume. The servers keep omitted secrets and redacted mount flags. */
export function expansionOf(volume: CSIVolume, size: string): CSIVolumeInput {
  const { ID, Namespace, PluginID, RequestedCapabilities, MountOptions } = volume;
  const bytes = bytesIn(size);
  // The same size repeats an expansion that a node has not finished.
  if (bytes < Math.max(1, volume.Capacity, volume.RequestedCapacityMin))
    throw new Error('The new capacity must be at least the current one.');
  return {
    ID,
    Namespace,
    PluginID,
    RequestedCapabilities,
    MountOptions,
    RequestedCapacityMin: bytes,
    RequestedCapacityMax: volume.RequestedCapacityMax >= bytes ? volume.RequestedCapacityMax : 0,
  };
}

/** As in volume files, `GiB` is binary and `GB` decimal. The unit is required, because a bare number rarely means bytes. */
function bytesIn(text: string): number {
  if (text.trim() === '') return 0;
  const [, amount, prefix = '', binary] = /^(\d+(?:\.\d+)?) ?([kmgtp])(i)?b?$/.exec(text.trim().toLowerCase()) ?? [];
  const bytes = Math.ceil(Number(amount) * (binary ? 1_024 : 1_000) ** ('kmgtp'.indexOf(prefix) + 1));
  if (!Number.isSafeInteger(bytes)) throw new Error(`"${text}" is not a valid capacity. Example: 10GiB`);
  return bytes;
}

const linesIn = (text: string): string[] =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');

/** The error does not quote the line, which may be a secret. */
const pairsIn = (text: string, field: string): Record<string, string> =>
  Object.fromEntries(
    linesIn(text).map((line, index) => {
      const at = line.indexOf('=');
      if (at < 1) throw new Error(`${field}: entry ${index + 1} must have the form key=value.`);
      return [line.slice(0, at).trim(), line.slice(at + 1).trim()];
    }),
  );
