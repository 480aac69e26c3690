import type { App, JobHealth } from '@steppe/api';
import { cronId, stepId } from '@steppe/domain/apps/internal';
import { judgeBackup, type BackupRecord } from './backup-record.js';

export interface AppProblem {
  readonly Kind:
    | 'volume'
    | 'process'
    | 'drain'
    | 'release'
    | 'release-step'
    | 'cron'
    | 'domain'
    | 'requests'
    | 'backup';
  readonly Message: string;
}

export interface AppHealth {
  /** The health of the service job, or `degraded` if only another part of the app has a problem. */
  readonly Health: string;
  readonly Problems: readonly AppProblem[];
}

const LONG_STEP_MS = 3_600_000;

/** @param setting - the name of the setting with the job's time limit */
const reasonOf = ({ Reason, Cause }: JobHealth, setting: string): string =>
  Cause?.Kind === 'timeout' ? `It was stopped, because it took longer than its "${setting}"` : Reason;

const needsAttention = (health: JobHealth | undefined): health is JobHealth =>
  ['degraded', 'failing', 'blocked'].includes(health?.Status ?? '');

export function backupProblems(record: BackupRecord | undefined): readonly AppProblem[] {
  const problem = record && judgeBackup(record, Date.now());
  if (problem === undefined) return [];
  const remedy = problem.isShared ? '. `steppe backups status` shows more, with a management token' : '';
  return [{ Kind: 'backup', Message: `${problem.cause}${remedy}` }];
}

/**
 * Combines the record of an app with the health of its jobs.
 * @param jobs - the health of the jobs in the app's namespace, as far as it is known
 * @param others - problems that only the caller can see
 */
export function judgeApp(
  record: App,
  jobs: ReadonlyMap<string, JobHealth>,
  others: readonly AppProblem[] = [],
): AppHealth {
  const { Name: name, Releases, Stopped, CronTasks } = record;
  const Problems = [...others];
  const add = (Kind: AppProblem['Kind'], Message: string): void => void Problems.push({ Kind, Message });
  const [service, step] = [jobs.get(name), jobs.get(stepId(name))];
  if (needsAttention(service)) add('process', service.Reason);
  const [newest, previous] = Releases;
  const tried = newest?.Automatic === true && newest.Outcome !== 'failed' ? previous : newest;
  // The health of the job has the cause of a failed deployment, until that deployment is garbage-collected.
  const isReportedByJob = needsAttention(service) && service.DeploymentID !== undefined;
  if (!isReportedByJob && tried?.Outcome === 'failed')
    add('release', `Release ${tried.Version} has failed${tried.Description && `: ${tried.Description}`}`);
  else if (!isReportedByJob && newest?.Automatic === true)
    add('release', 'The last release has failed, and was reverted');
  // A later release outdates the failure.
  if (needsAttention(step) && (step.SubmitTime ?? Infinity) > (newest?.Time ?? 0))
    add('release-step', `The pre-deploy step is ${step.Status}: ${reasonOf(step, 'releaseTimeout')}`);
  if (step?.JobStatus === 'running' && Date.now() - (step.SubmitTime ?? Infinity) / 1e6 > LONG_STEP_MS)
    add(
      'release-step',
      `The pre-deploy step has been running for over an hour, and holds up all deployments. \`steppe job stop -namespace=${record.Namespace} ${step.ID}\` ends it`,
    );
  for (const { Name, Paused, Problem } of Stopped ? [] : CronTasks) {
    const health = jobs.get(cronId(name, Name));
    if (Problem !== '') add('cron', `The cron task ${Name} does not follow the release: ${Problem}`);
    if (Paused) add('cron', `The cron task ${Name} is paused. \`steppe app start\` resumes it`);
    else if (needsAttention(health))
      add('cron', `The cron task ${Name} is ${health.Status}: ${reasonOf(health, 'timeout')}`);
  }
  if (Stopped || newest === undefined) return { Health: Stopped ? 'stopped' : 'undeployed', Problems };
  // An app with nothing but cron tasks has a service without instances.
  const isIdle = CronTasks.length > 0 && ['stopped', 'complete'].includes(service?.Status ?? '');
  const status = isIdle ? 'healthy' : (service?.Status ?? 'unknown');
  return { Health: status === 'healthy' && Problems.length > 0 ? 'degraded' : status, Problems };
}
