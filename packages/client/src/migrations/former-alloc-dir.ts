import { AllocParents, PARENT_MODE } from '../alloc-fs/alloc-parents.js';
import { Directory, hasCode, using } from '../alloc-fs/directory.js';

/** The name of an entry that never exists, so that renaming it changes nothing. */
const PROBE = '.steppe-probe';

export interface ChosenParents {
  readonly parents: AllocParents;
  /** Whether new allocations still go to the former directory, because ephemeral disks could not be moved from there. */
  readonly isHeldBack: boolean;
}

/**
 * Chooses the directories of allocations for a node without `alloc_dir`.
 * @param former - where earlier releases kept allocations, in the state directory. Nomad has left none there
 */
export function chooseAllocParents(wanted: string, former: string): ChosenParents {
  const sharedWithNomad = wanted === former ? undefined : wanted;
  if (new AllocParents(former).ids().length === 0)
    return { parents: new AllocParents(wanted, { sharedWithNomad }), isHeldBack: false };
  const relation = relationOf(former, wanted);
  if (relation === 'same directory') return { parents: new AllocParents(former), isHeldBack: false };
  const isHeldBack = relation === 'apart';
  const [current, other] = isHeldBack ? [former, wanted] : [wanted, former];
  return { parents: new AllocParents(current, { other, sharedWithNomad }), isHeldBack };
}

/** Finds out whether entries can be renamed from one directory to the other. It creates the target directory. */
function relationOf(from: string, to: string): 'same directory' | 'same mount' | 'apart' {
  try {
    return using(Directory.open(from), (source) =>
      using(Directory.open(to, { createWithMode: PARENT_MODE }), (target) => {
        if (source.stats.dev !== target.stats.dev) return 'apart';
        if (source.stats.ino === target.stats.ino) return 'same directory';
        return crossesMounts(source, target) ? 'apart' : 'same mount';
      }),
    );
  } catch {
    return 'apart';
  }
}

/**
 * Tries a rename, because bind mounts of one file system have the same device number. Linux compares the mounts before
 * it looks for the entry.
 */
function crossesMounts(source: Directory, target: Directory): boolean {
  try {
    source.rename(PROBE, target, PROBE);
    return false;
  } catch (error) {
    return hasCode(error, 'EXDEV');
  }
}
