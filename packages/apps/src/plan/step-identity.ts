import type { AppVolume } from '@steppe/api';
import { createHash } from 'node:crypto';
import { codeOf } from '../jobs/app-runtime.js';
import type { ProjectBuild } from '../project/project-build.js';
import type { AppSpec, Runtime } from '../record/app-spec.js';
import type { AppState } from '../record/app-state.js';
import { volumeProblem } from '../volumes/own-volumes.js';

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
  const { record } = app;
  const line = stepLine(build);
  const sources = spec.runtime.volumes.map(({ source }) => source);
  if (line === '') return false;
  if (sources.some((source) => volumeProblem(app, source) !== undefined)) return true;
  return !record.SucceededSteps.includes(stepDigest(line, spec.runtime, record.Volumes));
}
