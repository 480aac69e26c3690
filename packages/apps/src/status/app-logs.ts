// This module selects the allocations of an app whose logs are requested.
import type { AllocationListStub, ApiClient } from '@steppe/api';
import { COMMAND_PART, CRON_PREFIX, splitJobId, STEP_PART } from '@steppe/domain/apps/internal';
import { hasEnded } from '../apply/batch-allocation.js';
import { appError } from '../errors.js';
import { requireKnown, type AppState } from '../record/app-state.js';
import { runningProcesses } from '../record/deployed-job.js';
import { listAppAllocations, processOf, watchAppAllocations } from './app-allocations.js';

type Allocs = readonly AllocationListStub[];

export interface LogSelection {
  /** The full name of the requested process, or `undefined` for all processes. */
  readonly process: string | undefined;
  readonly allocs: Allocs;
  /** The IDs of the finished batch allocations, except for the latest one of each task. */
  readonly earlierRuns: readonly string[];
  readonly watch: (options: { readonly signal: AbortSignal }) => AsyncIterable<Allocs>;
}

/**
 * Selects the allocations whose logs to show.
 * @param wanted - a process, a cron task or the pre-deploy step; by default, all of them
 * @throws APP_NOT_FOUND, APP_REFUSED
 */
export async function selectLogs(client: ApiClient, app: AppState, wanted: string | undefined): Promise<LogSelection> {
  // Allocations of `app run` have no logs, because their output goes to the caller.
  const withLogs = (all: Allocs): Allocs => all.filter(({ JobID }) => splitJobId(JobID).part !== COMMAND_PART);
  const all = withLogs(await listAppAllocations(client, app.name));
  if (all.length === 0) requireKnown(app);
  const process = wanted === undefined ? undefined : findProcess(app, all, wanted);
  const choose = (some: Allocs): Allocs => some.filter((each) => process === undefined || process === processOf(each));
  const runs = choose(all)
    .filter((each) => each.JobID !== app.name && hasEnded(each))
    .toSorted((a, b) => a.CreateIndex - b.CreateIndex);
  const last = new Map(runs.map((run) => [processOf(run), run]));
  return {
    process,
    allocs: choose(all),
    earlierRuns: runs.filter((run) => last.get(processOf(run)) !== run).map(({ ID }) => ID),
    async *watch(options) {
      for await (const latest of watchAppAllocations(client, app.name, options)) yield choose(withLogs(latest));
    },
  };
}

function findProcess({ spec }: AppState, allocs: Allocs, wanted: string): string {
  const names = new Set([
    ...(spec === undefined ? [] : runningProcesses(spec).map(({ name }) => name)),
    ...Object.keys(spec?.cron ?? {}).map((name) => `${CRON_PREFIX}${name}`),
    ...allocs.map(processOf),
    STEP_PART,
  ]);
  const found = [wanted, `${CRON_PREFIX}${wanted}`].find((name) => names.has(name));
  if (found === undefined)
    throw appError('APP_REFUSED', `The app has no process "${wanted}"; choose from ${[...names].join(', ')}`);
  return found;
}
