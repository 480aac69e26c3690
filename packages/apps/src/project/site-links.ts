import { dirname, join } from 'node:path';
import { isWithin, relativeName } from '#workstation';
import type { ProjectBuild } from './project-build.js';

const MAX_NAMES = 10;

/**
 * Lists the links of a site that lead out of its directory and not into a volume. The text is empty if there are none.
 */
export function describeOutsideLinks({
  project,
  packaged,
  volumes,
}: Pick<ProjectBuild, 'project' | 'packaged' | 'volumes'>): string {
  if (packaged.entry?.isSite !== true) return '';
  const site = dirname(packaged.entry.module);
  const roots = [site, ...Object.keys(volumes.links).map((path) => join(project.directory, packaged.directory, path))];
  return [...packaged.release.parts.values()]
    .flatMap(({ entries }) => entries)
    .filter(
      (each) =>
        each.type === 'symlink' && isWithin(site, each.path) && !roots.some((root) => isWithin(root, each.target)),
    )
    .slice(0, MAX_NAMES)
    .map(({ path }) => relativeName(project.directory, path))
    .join(', ');
}
