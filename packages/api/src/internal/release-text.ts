import type { AppRelease } from '../generated/paths.js';

/**
 * Finds the release that a revert has brought back. An automatic revert returns to the release that was serving, which
 * may itself repeat an older one.
 */
export function revertTarget({ Version, Origin, Automatic }: AppRelease, all: readonly AppRelease[]): number {
  const serving = all.find((each) => each.Version < Version && each.Outcome === 'deployed');
  return Automatic && serving?.Origin === Origin ? serving.Version : Origin;
}

/**
 * Says what a release has changed.
 * @param mark - precedes the number of a release
 */
export function describeRelease(release: AppRelease, all: readonly AppRelease[], mark = ''): string {
  const { Kind, Automatic, ChangesValues = false } = release;
  if (Kind === 'revert') return `${Automatic ? 'automatic ' : ''}revert to ${mark}${revertTarget(release, all)}`;
  return Kind === 'code' && ChangesValues ? 'code and values' : Kind;
}
