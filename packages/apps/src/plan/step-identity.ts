import type { AppVolume, Job } from '@steppe/api';
import { createHash } from 'node:crypto';
import { rulesOf } from '../earlier/build-rules.js';
import { codeOf } from '../jobs/app-runtime.js';
import type { ProjectBuild } from '../project/project-build.js';
import type { AppSpec, Runtime } from '../record/app-spec.js';
import type { AppState } from '../record/app-state.js';
import { specOf } from '../record/release-spec.js';
import { serversOf } from '../servers/app-servers.js';
import { volumeProblem } from '../volumes/own-volumes.js';
import { volumesNamed } from '../volumes/volume-names.js';

/** Empty for a project without a pre-deploy step. */
export const stepLine = ({ commands }: ProjectBuild): string => commands.release.join(' && ');

/** Stands for the command, the code, the values and the volumes of a step. */
export function stepDigest(line: string, runtime: Runtime, recorded: readonly AppVolume[]): string {
  const volumes = runtime.volumes.map(({ source }) => recorded.find(({ Source }) => Source === source)?.ID ?? source);
  const inputs = [line, codeOf(runtime), Object.values(runtime.storedKeys).toSorted(), volumes];
  return createHash('sha256').update(JSON.stringify(inputs)).digest('hex').slice(0, 32);
}

/** Whether a build has a step that is not known to have succeeded. */
export function needsStep(app: AppState, spec: AppSpec, build: ProjectBuild): boolean {
  const { record, versions } = app;
  const line = stepLine(build);
  const sources = spec.runtime.volumes.map(({ source }) => source);
  if (line === '') return false;
  if (!serversOf(app).knowsSteps || sources.some((source) => volumeProblem(app, source) !== undefined)) return true;
  const digestOf = ({ runtime }: AppSpec): string => stepDigest(line, runtime, record.Volumes);
  // 0.4.0 had other digests, but it too registered new code only after its step.
  const hasFollowedStep = (job: Job): boolean => {
    const earlier = specOf(record, job);
    return (
      record.Releases.some(({ Version, Kind }) => Version === job.Version && Kind === 'code') &&
      rulesOf(earlier.rules).readsAllCommands &&
      earlier.entry === spec.entry &&
      digestOf(earlier) === digestOf(spec) &&
      sources.every((source) => volumesNamed(app, source).some(({ CreateIndex }) => CreateIndex < job.JobModifyIndex))
    );
  };
  return !record.SucceededSteps.includes(digestOf(spec)) && !versions.some(hasFollowedStep);
}
