import type { App, Job, Task } from '@steppe/api';
import { appError } from '../errors.js';
import { jobText } from '../jobs/job-text.js';
import { splitStored, withStored } from '../jobs/task-env.js';
import { frameworkNamed } from '../project/frameworks.js';
import type { ProjectBuild } from '../project/project-build.js';
import { isEmbedded, judgeValues } from '../project/value-warnings.js';
import type { Strings } from '../record/app-spec.js';
import {
  noSuchApp,
  requireDeployed,
  requireNoOtherJob,
  requireRecords,
  type AppState,
  type DeployedApp,
} from '../record/app-state.js';
import { isFromDeploy, META, runningProcesses, variablePath } from '../record/deployed-job.js';
import { requireDerivable, requireProcesses } from '../record/job-rights.js';
import { specOf } from '../record/read-app.js';
import { STOP_TIMEOUT_MS } from '../record/settings.js';
import { assignItems, currentKeys, valuesAt, type Values } from '../record/stored-values.js';
import { judgeVolumes, requireVolumes } from '../volumes/own-volumes.js';
import { chooseRevert } from './choose-revert.js';
import { describeChanges, describeValues, kindOf } from './describe-changes.js';
import type { ChangeOf, FullPlan } from './plan.js';
import { specOfBuild } from './spec-of-build.js';
import { needsStep } from './step-identity.js';

type Change = ChangeOf<ProjectBuild>;
type Draft = Pick<FullPlan, 'action'> & Partial<FullPlan>;

const LONG_STOP =
  'a node cuts stopTimeout to its client.max_kill_timeout, which is 30s unless its operator has raised it';
const REWRITTEN = 'The job is written anew, which undoes any edit and can replace the instances';
const HAS_SECRETS = { LTarget: '${attr.plugins.secrets.nomad.version}', Operand: 'is_set', RTarget: '' };
const RECOVERS = 'A new release with the current code, values and settings follows the failed attempt';
const STARTS = 'The stopped app starts again';

/** Decides what a change does, without any effect. @throws APP_NOT_FOUND, APP_REFUSED, APP_SETTING_INVALID */
export function planAppChange(app: AppState, change: Change): FullPlan {
  const { action, changes = [], warnings = [], ...rest } = draftOf(app, change);
  if (change.kind === 'start' || change.kind === 'restart') requireVolumes(app, requireDeployed(app).spec);
  if (action.type !== 'release') return { ...rest, app, action, changes, warnings };
  const { spec, job } = action;
  const { Stopped, KeepStopped, CronTasks } = app.record;
  const paused = CronTasks.filter(({ Name, Paused }) => Paused && Object.hasOwn(spec.cron, Name));
  return {
    ...rest,
    app,
    action,
    changes: [
      ...describeChanges(app.spec, spec),
      ...changes,
      ...(Stopped && !KeepStopped && (typeof job === 'string' || !job.Stop) ? [STARTS] : []),
    ],
    warnings: [
      ...warnings,
      ...(typeof job !== 'string' && Object.keys(spec.cron).length > 0 ? requireDerivable(job) : []),
      ...judgeVolumes(app, spec, { allowsNew: change.kind === 'code' && change.newVolumes === true }),
      ...(spec.runtime.stopTimeoutMs > Math.max(STOP_TIMEOUT_MS, app.spec?.runtime.stopTimeoutMs ?? 0)
        ? [LONG_STOP]
        : []),
      ...paused.map(
        ({ Name }) => `somebody has stopped the cron task ${Name}, and it stays so until \`steppe app start\``,
      ),
    ],
  };
}

function draftOf(app: AppState, change: Change): Draft {
  switch (change.kind) {
    case 'code':
      return draftCode(app, change.build);
    case 'values':
      return draftValues(app, new Map(Object.entries(change.set ?? {})), change.unset ?? []);
    case 'revert':
      return draftRevert(requireDeployed(app), change.to);
    case 'scale':
      return draftScale(requireDeployed(app), change.counts);
    case 'restart':
      return draftRestart(requireDeployed(app));
    case 'start':
    case 'stop':
      requireRecords(requireDeployed(app), `\`steppe app ${change.kind}\``);
      return { action: { type: change.kind }, changes: describeSwitch(app.record, change.kind) };
    default:
      throw appError(
        'APP_SETTING_INVALID',
        'The kind of a change must be code, values, revert, scale, restart, stop or start',
      );
  }
}

function draftCode(app: AppState, build: ProjectBuild): Draft {
  // Its settings and its pages have what was read then.
  if (build.app !== app)
    throw appError('APP_SETTING_INVALID', 'A build must be planned with the app that it was built for');
  const before = currentKeys(app);
  const { keys, items } = build.values === undefined ? { keys: before, items: {} } : assignItems(app, build.values());
  const spec = specOfBuild(build, keys);
  const restarted = app.job?.Meta?.[META.restarted];
  const meta = build.isStaged
    ? {}
    : { [META.owner]: 'true', ...(restarted !== undefined && { [META.restarted]: restarted }) };
  const runsStep = needsStep(app, spec, build);
  // Only a recorded specification has all that the job consists of.
  const isRewritten = app.spec !== undefined && app.isRecorded && app.record.Releases[0]?.Spec === null;
  const compiled = new Set(build.compiling?.compilations.map(({ module }) => module.name));
  const removed = Object.keys(before).filter((name) => !Object.hasOwn(keys, name));
  return {
    action: { type: 'release', kind: kindOf(app.spec, spec), spec, job: jobText(spec, meta), items, build, runsStep },
    changes: [
      ...(endsInFailure(app) && describeChanges(app.spec, spec).length === 0 ? [RECOVERS] : []),
      ...(isRewritten ? [REWRITTEN] : []),
      ...(compiled.size > 0 ? [`A node compiles ${[...compiled].join(', ')}`] : []),
      ...(runsStep && app.isRecorded ? ['The pre-deploy step runs'] : []),
    ],
    warnings: removed.length === 0 ? [] : [`the service loses ${removed.join(', ')}, which the file does not set`],
  };
}

/** After a failed rollout or step, the servers record a release even if nothing changes. */
function endsInFailure({ isRecorded, record, step }: AppState): boolean {
  const [newest] = record.Releases;
  if (!isRecorded || newest === undefined) return false;
  if (newest.Automatic || (newest.Outcome === 'failed' && !record.KeepStopped)) return true;
  const digest = step?.Meta?.[META.step];
  return digest !== undefined && (step?.SubmitTime ?? 0) > newest.Time && !record.SucceededSteps.includes(digest);
}

function draftValues(app: AppState, set: Values, unset: readonly string[]): Draft {
  requireNoOtherJob(app);
  const { job, spec } = app;
  const before = currentKeys(app);
  const { keys: added, items } = assignItems(app, set);
  const keys = Object.fromEntries(Object.entries({ ...before, ...added }).filter(([name]) => !unset.includes(name)));
  const changed = Object.keys({ ...before, ...keys }).filter((name) => before[name] !== keys[name]);
  const embedded = changed.filter((name) => isEmbedded(name, frameworkNamed(spec?.framework)));
  const warnings = [
    ...judgeValues(set),
    ...unset
      .filter((name) => !Object.hasOwn(before, name))
      .map((name) => `the app has no stored value ${name.split('=')[0]}`),
    ...(embedded.length === 0
      ? []
      : [
          `${spec?.framework} embeds ${embedded.join(', ')} in the build, so pages keep the old value until the next \`steppe deploy\``,
        ]),
  ];
  if (job === undefined || spec === undefined) {
    if (!app.isRecorded || (set.size === 0 && app.record.ModifyIndex === 0)) throw noSuchApp(app);
    const remark = `The namespace "${app.namespace}" has no app "${app.name}" yet. Its first deployment gets the values.`;
    return { action: { type: 'initial-values', keys, items }, changes: describeValues(before, keys), warnings, remark };
  }
  requireProcesses(job);
  // Otherwise this may repeat a command that was interrupted, whose rollout is then awaited.
  if (changed.length === 0 && (job.Stable || job.Stop))
    return { action: { type: 'none' }, warnings, remark: 'The app has these values already.' };
  const next = { ...spec, runtime: { ...spec.runtime, storedKeys: keys } };
  return { action: { type: 'release', kind: 'values', spec: next, job: withValues(job, keys), items }, warnings };
}

function draftRevert(app: DeployedApp, to: number | string | undefined): Draft {
  const { version, remark } = chooseRevert(app, to);
  // A named version is what `job history` shows, with its counts. Otherwise, going back must not undo a scaling.
  const counts =
    to === undefined && app.isRecorded ? app.spec.processes.map(({ name, count }) => [name, count] as const) : [];
  const job = { ...withCounts(version, new Map(counts)), Stop: app.record.KeepStopped };
  if (!isFromDeploy(job))
    throw appError(
      'APP_REFUSED',
      `Version ${job.Version} is not from \`steppe deploy\`, so use \`steppe job revert\` for it.`,
    );
  const spec = specOf(app.record, job);
  valuesAt(app, spec.runtime.storedKeys);
  return {
    action: { type: 'release', kind: 'revert', spec, job, items: {}, revertOf: job.Version },
    remark,
  };
}

function draftScale({ job, spec, record }: DeployedApp, counts: Readonly<Record<string, number>>): Draft {
  const names = runningProcesses(spec).map(({ name }) => name);
  for (const [name, count] of Object.entries(counts)) {
    if (!names.includes(name))
      throw appError('APP_SETTING_INVALID', `The app has no process "${name}"; it has ${names.join(', ') || 'none'}`);
    if (!Number.isSafeInteger(count) || count < 0)
      throw appError('APP_SETTING_INVALID', `The count of ${name} must be a whole number of at least 0, got ${count}`);
  }
  const scaled = withCounts(job, new Map(Object.entries(counts)));
  return { action: { type: 'version', job: scaled }, changes: describeChanges(spec, specOf(record, scaled)) };
}

/** A new version replaces the instances as an update does, behind a canary and without the command. */
function draftRestart({ job, spec, readAtMs }: DeployedApp): Draft {
  if (job.Stop) throw appError('APP_REFUSED', 'The app is stopped. `steppe app start` starts it.');
  const names = spec.processes.filter(({ count }) => count > 0).map(({ name }) => name);
  if (names.length === 0) return { action: { type: 'none' }, remark: 'The app has no instance to restart.' };
  const Meta = { ...job.Meta, [META.restarted]: new Date(readAtMs).toISOString() };
  return {
    action: { type: 'version', job: { ...job, Meta } },
    changes: [`Instances: replaces those of ${names.join(', ')}`],
  };
}

function describeSwitch({ Stopped, CronTasks }: App, kind: 'start' | 'stop'): readonly string[] {
  if (kind === 'stop') return Stopped ? [] : ['All processes and cron tasks stop'];
  return [
    ...(Stopped ? [STARTS] : []),
    ...CronTasks.filter(({ Paused }) => Paused).map(({ Name }) => `The cron task ${Name} resumes`),
  ];
}

const withCounts = (job: Job, counts: ReadonlyMap<string, number>): Job => ({
  ...job,
  TaskGroups: (job.TaskGroups ?? []).map((group) => ({ ...group, Count: counts.get(group.Name) ?? group.Count })),
});

function withValues(job: Job, keys: Strings): Job {
  const withKeys = (task: Task, Path: string): Task => ({
    ...task,
    Env: withStored(splitStored(task.Env).defaults, keys),
    Secrets:
      Object.keys(keys).length === 0
        ? null
        : [{ Name: 'env', Provider: 'nomad', Path, Config: { error_on_missing_key: true }, Env: null }],
  });
  const TaskGroups = (job.TaskGroups ?? []).map((group) => ({
    ...group,
    // The servers derive this constraint, and put it first in a new job. Elsewhere, the next deployment would differ.
    Constraints: [
      ...(Object.keys(keys).length === 0 ? [] : [HAS_SECRETS]),
      ...(group.Constraints ?? []).filter(({ LTarget }) => LTarget !== HAS_SECRETS.LTarget),
    ],
    Tasks: (group.Tasks ?? []).map((task) =>
      task.Name === 'app' ? withKeys(task, variablePath(job.ID, group.Name)) : task,
    ),
  }));
  return { ...job, TaskGroups };
}
