import type { ConstraintInput, HostVolumeInput } from '@steppe/api';

/** How jobs can use volumes. Nodes have directories, not block devices. */
export const ACCESS_MODES = [
  'single-node-writer',
  'single-node-reader-only',
  'single-node-single-writer',
  'single-node-multi-writer',
] as const;
const ATTACHMENT_MODE = 'file-system';

/** What a user fills in for a new volume. */
export interface VolumeForm {
  readonly name: string;
  readonly namespace: string;
  /** Directory that exists; empty to create one. */
  readonly directory: string;
  /** `node:ID`, `pool:NAME`, or empty for any node. */
  readonly place: string;
  /** Node constraints, one per line. */
  readonly constraints: string;
  readonly modes: readonly string[];
  /** Settings of the new directory: its mode, uid and gid. */
  readonly parameters: Readonly<Record<string, string>>;
}

/** @throws an `Error` for an invalid constraint */
export function volumeOf({
  name,
  namespace,
  directory,
  place,
  constraints,
  modes,
  parameters,
}: VolumeForm): HostVolumeInput {
  const [kind, chosen = ''] = place.split(/:(.*)/s);
  const given = Object.entries(parameters).filter(([, value]) => value !== '');
  return {
    Name: name,
    Namespace: namespace,
    ...(kind === 'node' ? { NodeID: chosen } : {}),
    ...(kind === 'pool' ? { NodePool: chosen } : {}),
    RequestedCapabilities: modes.map((AccessMode) => ({ AccessMode, AttachmentMode: ATTACHMENT_MODE })),
    ...(directory === ''
      ? { Constraints: constraintsIn(constraints), Parameters: Object.fromEntries(given) }
      : { HostPath: directory }),
  };
}

/** Reads lines such as `${attr.cpu.arch} = arm64`. */
function constraintsIn(text: string): readonly ConstraintInput[] {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  return lines.map((line) => {
    const [, LTarget, Operand, RTarget = ''] = /^(\S+)\s+(\S+)(?:\s+(\S.*))?$/.exec(line.trim()) ?? [];
    if (LTarget === undefined || Operand === undefined) {
      throw new Error(`"${line.trim()}" is not a valid constraint. Example: \${attr.cpu.arch} = arm64`);
    }
    return { LTarget, Operand, RTarget };
  });
}
