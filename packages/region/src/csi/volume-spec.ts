import { isDeepStrictEqual } from 'node:util';
import { problemText } from '@steppe/domain/internal';
import { REDACTED_MOUNT_FLAGS, type CsiVolumeSpec } from '@steppe/domain/csi/internal';
import type { RowIndexes } from '@steppe/state';
import type { CsiVolumeRow } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import type { HeldClaim } from './claims.js';
import type { VolumeSecrets } from './volume-secrets.js';
import { hasCapability } from './volume-status.js';

/** A row without its sealed secrets and times. */
export type VolumeSettings = Omit<
  CsiVolumeRow,
  keyof RowIndexes | 'keyId' | 'sealed' | 'hasMountFlags' | 'createTimeMs' | 'modifyTimeMs'
>;

/** An ID names directories on nodes. */
const MAX_ID_BYTES = 128;
const MAX_EXTERNAL_ID_BYTES = 1_024;
/** The limit for a volume's specification as JSON. What the plugin adds to it has the same limit again. */
export const MAX_VOLUME_BYTES = 64 * 1_024;

const ACCESS_MODES: ReadonlySet<string> = new Set([
  'single-node-reader-only',
  'single-node-writer',
  'multi-node-reader-only',
  'multi-node-single-writer',
  'multi-node-multi-writer',
]);
const ATTACHMENT_MODES: ReadonlySet<string> = new Set(['file-system', 'block-device']);

export const isTooLarge = (value: object): boolean => Buffer.byteLength(JSON.stringify(value)) > MAX_VOLUME_BYTES;

/** Why a specification is invalid in any region. */
export function specProblem(spec: CsiVolumeSpec): string | undefined {
  if (isTooLarge(spec)) return `validation: volume is larger than ${MAX_VOLUME_BYTES / 1_024} KiB`;
  const { id, externalId, requestedCapabilities, requestedCapacityMin: min, requestedCapacityMax: max } = spec;
  const { requiredTopologies, preferredTopologies } = settingsOf(spec);
  const problems = [
    id === '' && 'missing volume id',
    Buffer.byteLength(id) > MAX_ID_BYTES && `volume id is longer than ${MAX_ID_BYTES} bytes`,
    /[/\p{Cc}\p{Cs}]|^\.\.?$/u.test(id) && 'volume id must be a valid file name without slashes or control characters',
    (Buffer.byteLength(externalId) > MAX_EXTERNAL_ID_BYTES || externalId.includes('\0')) &&
      `external id must have at most ${MAX_EXTERNAL_ID_BYTES} bytes and no null character`,
    spec.pluginId === '' && 'missing plugin id',
    spec.snapshotId !== '' && spec.cloneId !== '' && 'only one of snapshot_id and clone_id is allowed',
    requestedCapabilities.length === 0 && 'must include at least one capability block',
    ...requestedCapabilities.flatMap(({ accessMode, attachmentMode }) => [
      !ACCESS_MODES.has(accessMode) && `unknown volume access mode: ${accessMode || '""'}`,
      !ATTACHMENT_MODES.has(attachmentMode) && `unknown volume attachment mode: ${attachmentMode || '""'}`,
    ]),
    [min, max].some((bytes) => bytes < 0 || !Number.isSafeInteger(bytes)) && 'capacity must be between 0 and 8 PiB',
    max > 0 && max < min && 'capacity_max cannot be less than capacity_min',
    [...requiredTopologies, ...preferredTopologies].some(isEmpty) && 'topology is missing segments',
  ].filter((problem) => problem !== false);
  return problems.length === 0 ? undefined : `validation: ${[...new Set(problems)].join(', ')}`;
}

/** A volume as it is first registered. */
export function settingsOf(spec: CsiVolumeSpec): VolumeSettings {
  const { secrets: _, mountOptions, requestedTopologies, ...plain } = spec;
  const requiredTopologies = requestedTopologies?.required.map(({ segments }) => segments) ?? [];
  return {
    ...plain,
    externalId: spec.externalId || spec.id,
    capacity: 0,
    needsNodeExpansion: false,
    requiredTopologies,
    preferredTopologies: requestedTopologies?.preferred.map(({ segments }) => segments) ?? [],
    topologies: requiredTopologies,
    fsType: mountOptions?.fsType ?? '',
    isDeleting: false,
  };
}

/**
 * Users cannot read secrets and mount flags, so an update that omits them keeps them.
 * @param stored - the secrets before the update
 */
export function secretsOf({ secrets, mountOptions }: CsiVolumeSpec, stored?: VolumeSecrets): VolumeSecrets {
  const flags = mountOptions?.mountFlags;
  const keepsFlags = flags === undefined || isSameJson(flags, REDACTED_MOUNT_FLAGS);
  return {
    secrets: isEmpty(secrets) ? (stored?.secrets ?? {}) : secrets,
    mountFlags: keepsFlags ? (stored?.mountFlags ?? []) : flags,
  };
}

/** A volume after it was sent again, before any expansion. */
export const updatedSettings = (known: CsiVolumeRow, spec: CsiVolumeSpec): VolumeSettings => ({
  ...known,
  requestedCapabilities: spec.requestedCapabilities,
  requestedCapacityMin: spec.requestedCapacityMin || known.requestedCapacityMin,
  requestedCapacityMax: spec.requestedCapacityMax,
  fsType: spec.mountOptions?.fsType ?? known.fsType,
  context: isEmpty(spec.context) ? known.context : spec.context,
});

/** Fields that an update can repeat or omit, but not change. */
const FIXED = [
  ['name', 'name'],
  ['pluginId', 'plugin ID'],
  ['externalId', 'external ID'],
  ['snapshotId', 'snapshot ID'],
  ['cloneId', 'clone ID'],
  ['parameters', 'parameters'],
  ['requiredTopologies', 'topology request'],
  ['preferredTopologies', 'topology request'],
] as const;

/** Why a volume cannot be updated to a specification. */
export function updateProblem(
  known: CsiVolumeRow,
  spec: CsiVolumeSpec,
  { claims, hasNewFlags }: { readonly claims: readonly HeldClaim[]; readonly hasNewFlags: boolean },
): string | undefined {
  const given = { ...settingsOf(spec), externalId: spec.externalId };
  const { requestedCapacityMax: max } = spec;
  const problems = [
    ...FIXED.filter(([key]) => !isEmpty(given[key]) && !isSameJson(given[key], known[key])).map(
      ([, label]) => `volume ${label} cannot be updated`,
    ),
    ...claims
      .filter(({ claim }) => hasCapability(known, claim) && !hasCapability(spec, claim))
      .map(({ claim }) => `cannot remove capability ${goQuote(claim.accessMode)} while it is in use`),
    claims.length > 0 &&
      (hasNewFlags || updatedSettings(known, spec).fsType !== known.fsType) &&
      'cannot update mount options while the volume is in use',
    // A plugin may have rounded the capacity up beyond the original limit.
    max > 0 &&
      max < known.capacity &&
      max !== known.requestedCapacityMax &&
      `max requested capacity (${max} bytes) less than or equal to current (${known.capacity} bytes)`,
  ].filter((problem) => problem !== false);
  if (problems.length === 0) return undefined;
  return `unable to update volume: ${problemText([...new Set(problems)])}`;
}

export const isEmpty = (value: object | string): boolean => Object.keys(value).length === 0;

/** Ignores the order of keys, and prototypes, which differ between decoders. */
export const isSameJson = (a: unknown, b: unknown): boolean =>
  isDeepStrictEqual(structuredClone(a), structuredClone(b));
