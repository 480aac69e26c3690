import type { VolumeRequest } from '@steppe/domain/internal';
import { hasReadOnlyFlag } from '@steppe/domain/csi/internal';
import type { StateReader } from '@steppe/state';
import { goQuote } from '@steppe/values';
import { hasSafeguard } from '../settings/safeguards.js';

/** The last two skip the replay of a journal, which only a read-only mount may do. */
const READ_ONLY_FLAGS: ReadonlySet<string> = new Set(['ro', 'noload', 'norecovery']);
/** These neither lift a restriction of the volume, nor name a server that would get its secrets. */
const HARMLESS_FLAGS: ReadonlySet<string> = new Set('nosuid nodev noexec noatime nodiratime relatime sync'.split(' '));

/** Why a job may not mount a volume with its flags. */
export function mountFlagsProblem(reader: StateReader, { mountOptions }: VolumeRequest): string | undefined {
  if (!hasSafeguard(reader, 'keepMountFlags')) return undefined;
  const flags = splitFlags(mountOptions?.mountFlags ?? []);
  const isHarmless = harmlessAmong(flags);
  // The value may be a password.
  const name = flags.find((flag) => !isHarmless(flag))?.split('=', 1)[0];
  if (name === undefined) return undefined;
  return `the region has the safeguard keep_mount_flags, so only the volume itself can set the mount flag ${goQuote(name)}`;
}

/**
 * The flags of a job's mount, and those for staging it where they differ. All users on a node share the staged mount, so
 * the first one must not make it read-only for later writers.
 */
export function chooseMountFlags(
  reader: StateReader,
  ofJob: readonly string[],
  ofVolume: readonly string[],
): { readonly mountFlags: readonly string[]; readonly stagingFlags: readonly string[] | undefined } {
  const combine = (flags: readonly string[]): readonly string[] => {
    if (hasSafeguard(reader, 'keepMountFlags')) return [...ofVolume, ...splitFlags(flags).filter(harmlessAmong(flags))];
    return flags.length > 0 ? flags : ofVolume;
  };
  return {
    mountFlags: combine(ofJob),
    stagingFlags: hasReadOnlyFlag(ofJob) ? combine(withoutReadOnly(ofJob)) : undefined,
  };
}

const splitFlags = (entries: readonly string[]): readonly string[] => entries.flatMap((entry) => entry.split(','));

function harmlessAmong(flags: readonly string[]): (flag: string) => boolean {
  const isReadOnly = hasReadOnlyFlag(flags);
  return (flag) => HARMLESS_FLAGS.has(flag) || (isReadOnly && READ_ONLY_FLAGS.has(flag));
}

const withoutReadOnly = (entries: readonly string[]): readonly string[] =>
  entries
    .map((entry) =>
      entry
        .split(',')
        .filter((flag) => !READ_ONLY_FLAGS.has(flag))
        .join(),
    )
    .filter((entry) => entry !== '');
