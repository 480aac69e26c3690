import { uploadSource } from '#workstation';
import type { ProjectBuild } from '../project/project-build.js';
import type { Compilation } from './compilation.js';

/** Puts the upload with the result of a compilation in the place of what this machine has built. */
export function withCompiled(build: ProjectBuild, done: Compilation, source: string): ProjectBuild {
  const { compiling, sources, uploads } = build;
  if (compiling === undefined) return build;
  const replaced = uploads.filter(({ name }) => name === `${done.part}.tar.gz`);
  return {
    ...build,
    placement: compiling.appPlacement,
    sources: sources.filter((each) => !replaced.map(uploadSource).includes(each)),
    // The job must not depend on which of them were known before.
    compiled: [...build.compiled, source].toSorted(),
    uploads: uploads.filter((each) => !replaced.includes(each)),
    compiling: { ...compiling, compilations: compiling.compilations.filter((each) => each !== done) },
  };
}
