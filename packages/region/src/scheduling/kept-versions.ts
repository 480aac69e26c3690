import type { Job } from '@steppe/domain';

/**
 * Chooses versions to drop: the oldest ones without a tag. The newest stable version is kept as the target of an
 * auto-revert.
 * @param versions - the oldest first
 * @param keep - how many versions without a tag are kept
 */
export function versionsToDrop(
  versions: readonly Pick<Job, 'version' | 'stable' | 'versionTag'>[],
  keep: number,
): readonly number[] {
  const untagged = versions.filter(({ versionTag }) => versionTag === undefined);
  const needed = new Set([versions.at(-1)?.version, versions.findLast(({ stable }) => stable)?.version]);
  return untagged
    .map(({ version }) => version)
    .filter((version) => !needed.has(version))
    .slice(0, Math.max(0, untagged.length - keep));
}
