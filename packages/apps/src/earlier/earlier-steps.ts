import type { AppSpec } from '../record/app-spec.js';
import type { AppState } from '../record/app-state.js';
import { specOf } from '../record/release-spec.js';
import { volumesNamed } from '../volumes/volume-names.js';
import { rulesOf } from './build-rules.js';

/** 0.4.0 had other digests for pre-deploy steps, but it too registered new code only after its step. */
export const hasEarlierStep = (app: AppState, spec: AppSpec, digestOf: (spec: AppSpec) => string): boolean =>
  app.versions.some((job) => {
    const earlier = specOf(app.record, job);
    return (
      app.record.Releases.some(({ Version, Kind }) => Version === job.Version && Kind === 'code') &&
      rulesOf(earlier.rules).readsAllCommands &&
      earlier.entry === spec.entry &&
      digestOf(earlier) === digestOf(spec) &&
      spec.runtime.volumes.every(({ source }) =>
        volumesNamed(app, source).some(({ CreateIndex }) => CreateIndex < job.JobModifyIndex),
      )
    );
  });
