import type { AllocationListStub, ApiClient, App, AppRelease, Crash, JobHealth } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { CRON_PREFIX, cronId, recentCrashes, STEP_PART, stepId } from '@steppe/domain/apps/internal';
import { TIME_LIMIT } from '@steppe/domain/internal';
import { listAddresses } from '../apply/await-rollout.js';
import { hasEnded } from '../apply/batch-allocation.js';
import { withCronReleases } from '../earlier/cron-releases.js';
import { APP_TASK } from '../jobs/app-runtime.js';
import { noSuchApp, releaseAt, type AppState } from '../record/app-state.js';
import { runningProcesses } from '../record/deployed-job.js';
import { specOf } from '../record/release-spec.js';
import { problemText, volumeProblem } from '../volumes/own-volumes.js';
import { keyOf, volumesNamed } from '../volumes/volume-names.js';
import { listAppAllocations, processOf } from './app-allocations.js';
import { backupProblems, judgeApp, type AppHealth, type AppProblem } from './app-health.js';
import { readBackupRecord } from './backup-record.js';

type Allocs = readonly AllocationListStub[];
type Run = Readonly<{ AllocID: string; Status: string; Time: number }>;
type Release = Omit<AppRelease, 'Spec' | 'Builder'>;

export interface AppStatus extends AppHealth, Pick<App, 'Name' | 'Namespace' | 'Stopped' | 'Serving' | 'Domains'> {
  readonly NewestRelease: Release | null;
  readonly Addresses: readonly string[];
  readonly ReleaseStep: Run | null;
  readonly Processes: readonly Readonly<{
    Name: string;
    Running: number;
    Desired: number;
    Releases: readonly (number | null)[];
  }>[];
  readonly CronTasks: readonly (App['CronTasks'][number] & Readonly<{ Schedule: string; LastRun: Run | null }>)[];
  /** The last crashes of its processes within a week, the newest first. */
  readonly Crashes: readonly Crash[];
  readonly Volumes: readonly Readonly<{ Name: string; Source: string; Path: string; NodeID: string; State: string }>[];
  /**
   * When the last successful backup of the app's volumes began, in Unix nanoseconds, or `null` if there is none yet.
   * The field is missing until `steppe backups` has seen the app.
   */
  readonly LastBackup?: number | null;
  /** When a restore last replaced the data of its volumes, in Unix nanoseconds, and with what. */
  readonly LastRestore?: { readonly Time: number; readonly Source: string };
}

/** @throws APP_NOT_FOUND */
export async function readAppStatus(client: ApiClient, app: AppState): Promise<AppStatus> {
  const { name, spec } = app;
  if (spec === undefined && app.record.ModifyIndex === 0) throw noSuchApp(app);
  const [allocs, Addresses, jobs, backup] = await Promise.all([
    listAppAllocations(client, name),
    spec === undefined ? [] : listAddresses(client, name),
    readHealth(client, app),
    spec?.runtime.volumes.length ? readBackupRecord(client, name) : undefined,
  ]);
  const record = await withCronReleases(client, app);
  const { Name, Namespace, Stopped, Serving, Domains } = record;
  const instances = allocs.filter((each) => each.JobID === name && !hasEnded(each));
  const mounts = (spec?.runtime.volumes ?? []).map((mount) => ({
    ...mount,
    problem: volumeProblem(app, mount.source),
  }));
  const lost = mounts.flatMap(({ problem }): AppProblem[] =>
    problem ? [{ Kind: 'volume', Message: problemText(problem) }] : [],
  );
  const runs = allocs.filter(({ JobID }) => JobID !== name);
  return {
    Name,
    Namespace,
    ...judgeApp(record, jobs, [...lost, ...drainsOf(instances), ...backupProblems(backup)]),
    Stopped,
    Serving: Stopped ? null : Serving,
    NewestRelease: newestOf(record),
    Domains,
    Addresses,
    ReleaseStep: lastRun(runs, STEP_PART),
    Processes: (spec === undefined ? [] : runningProcesses(spec)).map((process) => {
      const running = instances.filter((each) => each.TaskGroup === process.name && isRunning(each));
      const Releases = [...new Set(running.map(({ JobVersion }) => releaseAt(record, JobVersion)?.Version ?? null))];
      return { Name: process.name, Running: running.length, Desired: Stopped ? 0 : process.count, Releases };
    }),
    CronTasks: record.CronTasks.map((task) => ({
      ...task,
      Schedule: scheduleOf(app, task),
      LastRun: lastRun(runs, `${CRON_PREFIX}${task.Name}`),
    })),
    Crashes: recentCrashes(jobs.get(name), Date.now()),
    Volumes: mounts.map(({ source, destination, problem }) => {
      const [volume] = volumesNamed(app, source);
      const State = problem?.kind ?? volume?.State ?? 'unknown';
      return { Name: keyOf(source), Source: source, Path: destination, NodeID: volume?.NodeID ?? '', State };
    }),
    ...(backup && { LastBackup: backup.goodMs === undefined ? null : backup.goodMs * 1e6 }),
    ...(backup?.restoredMs && { LastRestore: { Time: backup.restoredMs * 1e6, Source: backup.restoredFrom ?? '' } }),
  };
}

function newestOf({ Releases: [newest] }: App): Release | null {
  if (newest === undefined) return null;
  const { Spec: _, Builder: __, ...release } = newest;
  return release;
}

async function readHealth(
  client: ApiClient,
  { name, record, spec }: AppState,
): Promise<ReadonlyMap<string, JobHealth>> {
  const crons = new Set([...record.CronTasks.map(({ Name }) => Name), ...Object.keys(spec?.cron ?? {})]);
  const jobs = new Map<string, JobHealth>();
  for (const id of [name, stepId(name), ...[...crons].map((cron) => cronId(name, cron))]) {
    const health = await unlessMissing(client.get('/v1/job/{id}/health', { id }));
    if (health !== undefined) jobs.set(id, health);
  }
  return jobs;
}

/** During a rollout, a task still has the schedule of the release that serves. */
function scheduleOf({ record, versions, spec }: AppState, { Name, Release }: App['CronTasks'][number]): string {
  const job = versions.find(({ Version }) => releaseAt(record, Version)?.Version === Release);
  return (job === undefined ? spec : specOf(record, job))?.cron[Name]?.at ?? '';
}

const isRunning = ({ DesiredStatus, ClientStatus, TaskStates }: AllocationListStub): boolean =>
  DesiredStatus === 'run' && ClientStatus === 'running' && TaskStates?.[APP_TASK]?.State === 'running';

const drainsOf = (instances: Allocs): readonly AppProblem[] =>
  instances
    .filter(({ DesiredTransition }) => DesiredTransition?.Migrate === true)
    .map(({ TaskGroup, NodeID }) => ({
      Kind: 'drain',
      Message: `An instance of ${TaskGroup} is leaving the node ${NodeID.slice(0, 8)}, because of a drain or \`alloc stop\``,
    }));

function lastRun(runs: Allocs, process: string): Run | null {
  const [last] = runs.filter((each) => processOf(each) === process).toSorted((a, b) => b.CreateIndex - a.CreateIndex);
  if (last === undefined) return null;
  const Status = last.ClientDescription.includes(TIME_LIMIT) ? 'failed' : last.ClientStatus;
  return { AllocID: last.ID, Status, Time: last.CreateTime };
}
