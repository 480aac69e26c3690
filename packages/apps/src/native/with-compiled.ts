import type { ProjectBuild } from '../project/project-build.js';
import type { Compilation } from './compilation.js';

/** Puts the upload with the result of a compilation in the place of what this machine has built. */
export function withCompiled(build: ProjectBuild, done: Compilation, source: string): ProjectBuild {
  const { compiling, sources, uploads } = build;
  if (compiling === undefined) return build;
  const file = `${done.part}.tar.gz`;
  const all = [...sources.filter((each) => !each.endsWith(`/${file}`)), source];
  const isResult = (each: string): boolean => each.includes('/compiled-');
  return {
    ...build,
    placement: compiling.appPlacement,
    // The job must not depend on which of them were known before.
    sources: [...all.filter((each) => !isResult(each)), ...all.filter(isResult).toSorted()],
    uploads: uploads.filter(({ name }) => name !== file),
    compiling: { ...compiling, compilations: compiling.compilations.filter((each) => each !== done) },
  };
}
