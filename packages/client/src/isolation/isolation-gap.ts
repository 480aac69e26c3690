/** A protection that a node, or one of its tasks, lacks at present. */
export interface IsolationGap {
  /** Stable, because `steppe doctor` of any version reads it. */
  readonly code:
    | 'NOT_ROOT'
    | 'NO_TMPFS'
    | 'SECRETS_ON_DISK'
    | 'SECRETS_SWAPPABLE'
    | 'NO_CGROUPS'
    | 'NO_PIDS_LIMIT'
    | 'CORES_SHARED'
    | 'NO_SANDBOX'
    | 'NO_SECCOMP'
    | 'CHROOT_KEPT'
    | 'TASKS_UNLIMITED'
    | 'TASKS_UNFILTERED'
    | 'FILES_VISIBLE'
    | 'INGRESS_PORTS_OPEN'
    | 'DOWNLOADS_UNISOLATED'
    | 'DOWNLOADS_SEE_FILES'
    | 'TEMPLATES_IN_AGENT'
    | 'ENGINE_WITHOUT_LIMITS'
    | 'ENGINE_WITHOUT_SECCOMP';
  /** The cause, or what is affected. */
  readonly detail: string;
}

/** @param allocations - the directory that contains all allocations; empty if unknown */
type GapFinder = (allocations: string) => readonly IsolationGap[] | Promise<readonly IsolationGap[]>;

const finders = new WeakMap<object, GapFinder>();

/** Lets an instance of a public class report its fallbacks, without a method that would be public too. */
export function registerGaps(part: object, find: GapFinder): void {
  finders.set(part, find);
}

/** An extension's replacement of a part reports none. */
export const findGapsOf = async (part: object, allocations = ''): Promise<readonly IsolationGap[]> =>
  finders.get(part)?.(allocations) ?? [];

const MAX_NAMED = 10;

/** One gap that names these details, or none if there are none. */
export function gapsOf(
  code: IsolationGap['code'],
  ...details: readonly (string | undefined)[]
): readonly IsolationGap[] {
  const all = [...new Set(details)].filter((detail) => detail !== undefined);
  const more = all.length > MAX_NAMED ? ` and ${all.length - MAX_NAMED} more` : '';
  return all.length === 0 ? [] : [{ code, detail: all.slice(0, MAX_NAMED).join(', ') + more }];
}
