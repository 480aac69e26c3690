import type { VolumeRequest } from '@steppe/domain/internal';
import { hasReadOnlyFlag } from '@steppe/domain/csi/internal';
import { goQuote } from '@steppe/values';

/** The last two skip the replay of a journal, which only a read-only mount may do. */
const READ_ONLY_FLAGS: ReadonlySet<string> = new Set(['ro', 'noload', 'norecovery']);
/** These neither lift a restriction of the volume, nor name a server that would get its secrets. */
const HARMLESS_FLAGS: ReadonlySet<string> = new Set('nosuid nodev noexec noatime nodiratime relatime sync'.split(' '));

/** Why a job may not mount a volume with the flags that it asks for. A job may always repeat the volume's own flags. */
export function mountFlagsProblem({ mountOptions }: VolumeRequest, volumeFlags: readonly string[]): string | undefined {
  const flags = splitFlags(mountOptions?.mountFlags ?? []);
  const [isHarmless, known] = [harmlessAmong(flags), new Set(splitFlags(volumeFlags))];
  // The value may be a password.
  const name = flags.find((flag) => !isHarmless(flag) && !known.has(flag))?.split('=', 1)[0];
  if (name === undefined) return undefined;
  return `a job cannot add the mount flag ${goQuote(name)}: put it into mount_options { mount_flags } of the volume's file`;
}

/**
 * The flags of a job's mount, and those for staging it where they differ. All users on a node share the staged mount, so
 * the first one must not make it read-only for later writers.
 */
export function chooseMountFlags(
  ofJob: readonly string[],
  volumeFlags: readonly string[],
): { readonly mountFlags: readonly string[]; readonly stagingFlags: readonly string[] | undefined } {
  const combine = (added: readonly string[]): readonly string[] => [
    ...volumeFlags,
    ...added.filter(harmlessAmong(added)),
  ];
  const flags = splitFlags(ofJob);
  return {
    mountFlags: combine(flags),
    stagingFlags: hasReadOnlyFlag(ofJob) ? combine(flags.filter((flag) => !READ_ONLY_FLAGS.has(flag))) : undefined,
  };
}

const splitFlags = (entries: readonly string[]): readonly string[] => entries.flatMap((entry) => entry.split(','));

function harmlessAmong(flags: readonly string[]): (flag: string) => boolean {
  const isReadOnly = hasReadOnlyFlag(flags);
  return (flag) => HARMLESS_FLAGS.has(flag) || (isReadOnly && READ_ONLY_FLAGS.has(flag));
}
