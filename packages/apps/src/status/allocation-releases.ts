import type { AllocationListStub, ApiClient, AppRelease, Job } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { CRON_PREFIX, STEP_PART } from '@steppe/domain/apps/internal';
import { isDeepStrictEqual } from 'node:util';
import { shellArgs } from '../jobs/batch-jobs.js';
import { releaseAt, type AppState } from '../record/app-state.js';
import { taskOf } from '../record/deployed-job.js';
import { codeAndValuesOf } from '../record/job-rights.js';
import { readAppState } from '../record/read-app.js';
import { specOf } from '../record/release-spec.js';
import { processOf } from './app-allocations.js';

/** The release of a cron run or a pre-deploy step; `undefined` if none has its code and values. @param job - as the allocation has it */
function releaseOfRun({ record, versions }: AppState, alloc: AllocationListStub, job: Job): number | undefined {
  const process = processOf(alloc);
  const matches = (release: AppRelease): boolean => {
    const version = versions.find(({ Version }) => releaseAt(record, Version) === release);
    if (version === undefined || !isDeepStrictEqual(codeAndValuesOf(version), codeAndValuesOf(job))) return false;
    if (process === STEP_PART) return true;
    const line = specOf(record, version).cron[process.slice(CRON_PREFIX.length)]?.run;
    return line !== undefined && isDeepStrictEqual(shellArgs(line), taskOf(job)?.Config?.['args']);
  };
  if (process === STEP_PART) {
    // A release gets its number only after its step has succeeded.
    const next = record.Releases.findLast(({ Time }) => Time >= job.SubmitTime);
    return alloc.ClientStatus === 'complete' && next !== undefined && matches(next) ? next.Version : undefined;
  }
  const earlier = record.Releases.filter((release) => release.Time <= job.SubmitTime && matches(release));
  return (earlier.find(({ Outcome, Version }) => Outcome === 'deployed' || Version === record.Serving) ?? earlier[0])
    ?.Version;
}

/** Knows the releases of the allocations of an app, while those come and go. */
export class AllocationReleases {
  readonly #client: ApiClient;
  readonly #app: AppState;
  #known = new Map<string, { readonly jobVersion: number; readonly release: number | undefined }>();

  constructor(client: ApiClient, app: AppState) {
    this.#client = client;
    this.#app = app;
  }

  of(id: string): number | undefined {
    return this.#known.get(id)?.release;
  }

  /** Looks up the new ones, and forgets all others. */
  async update(allocs: readonly AllocationListStub[]): Promise<void> {
    let app: AppState | undefined;
    for (const alloc of allocs) {
      if (this.#known.get(alloc.ID)?.jobVersion === alloc.JobVersion) continue;
      app ??= await readAppState(this.#client, this.#app);
      this.#known.set(alloc.ID, { jobVersion: alloc.JobVersion, release: await this.#find(app, alloc) });
    }
    const ids = new Set(allocs.map(({ ID }) => ID));
    this.#known = new Map([...this.#known].filter(([id]) => ids.has(id)));
  }

  async #find(app: AppState, alloc: AllocationListStub): Promise<number | undefined> {
    // An earlier app of this name had the same numbers.
    if (alloc.JobID === app.name)
      return alloc.CreateIndex < (app.job?.CreateIndex ?? 0)
        ? undefined
        : releaseAt(app.record, alloc.JobVersion)?.Version;
    const job = (await unlessMissing(this.#client.get('/v1/allocation/{id}', { id: alloc.ID })))?.Job;
    return job ? releaseOfRun(app, alloc, job) : undefined;
  }
}
