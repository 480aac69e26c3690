import type { App, Job } from '@steppe/api';
import { APP_META, changedValues } from '@steppe/domain/apps/internal';
import { isObject } from '@steppe/values/internal';
import { appError } from '../errors.js';
import { withValues } from '../jobs/service-job.js';
import { describeCommit } from '../project/commit.js';
import { frameworkNamed } from '../project/frameworks.js';
import type { ProjectBuild } from '../project/project-build.js';
import { isEmbedded, valueWarnings } from '../project/value-warnings.js';
import type { AppSpec, Strings } from '../record/app-spec.js';
import {
  requireDeployed,
  requireKnown,
  requireNoOtherJob,
  type AppState,
  type DeployedApp,
} from '../record/app-state.js';
import { isAppJob, runningProcesses } from '../record/deployed-job.js';
import { requireDerivable, requireProcesses } from '../record/job-rights.js';
import { specOf } from '../record/release-spec.js';
import { STOP_TIMEOUT_MS } from '../record/settings.js';
import { assignItems, currentKeys, valuesAt, type Values } from '../record/stored-values.js';
import { TERMS } from '../terms.js';
import { checkVolumeChanges, requireVolumes } from '../volumes/own-volumes.js';
import { chooseRevert } from './choose-revert.js';
import { describeChanges, describeValues, kindOf } from './describe-changes.js';
import type { ChangeOf, FullPlan } from './plan.js';
import { releaseOf } from './spec-of-build.js';
import { needsStep, stepLine } from './step-identity.js';

type Change = ChangeOf<ProjectBuild>;
type Draft = Pick<FullPlan, 'action'> & Partial<FullPlan>;

const LONG_STOP =
  'a node cuts stopTimeout to its client.max_kill_timeout, which is 30s unless its operator has raised it';
const REWRITTEN = 'The job is written anew, which undoes any edit and can replace the instances';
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
      ...(Stopped && !KeepStopped && job.Stop !== true ? [STARTS] : []),
    ],
    warnings: [
      ...warnings,
      ...checkVolumeChanges(app, spec, { allowsNew: action.allowsNewVolumes === true }),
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
      return draftCode(app, change.build, change.newVolumes === true);
    case 'values':
      return draftValues(app, ...checkedValues(change));
    case 'revert':
      if (typeof (change.keepValues ?? false) !== 'boolean')
        throw appError('APP_SETTING_INVALID', '"keepValues" must be true or false');
      return draftRevert(requireDeployed(app), change.to, change.keepValues);
    case 'scale':
      if (!isObject(change.counts)) throw appError('APP_SETTING_INVALID', 'A scaling needs "counts", by process');
      return draftScale(requireDeployed(app), change.counts);
    case 'restart':
      return draftRestart(requireDeployed(app));
    case 'start':
    case 'stop':
      return { action: { type: change.kind }, changes: describeSwitch(requireDeployed(app).record, change.kind) };
    default:
      throw appError(
        'APP_SETTING_INVALID',
        'The kind of a change must be code, values, revert, scale, restart, stop or start',
      );
  }
}

function draftCode(app: AppState, build: ProjectBuild, allowsNewVolumes: boolean): Draft {
  // A build depends on the state that it has read, which is in its settings and its built pages.
  if (build.app !== app)
    throw appError('APP_SETTING_INVALID', 'A build must be planned with the app that it was built for');
  const before = currentKeys(app);
  const { keys, items } = build.values === undefined ? { keys: before, items: {} } : assignItems(app, build.values());
  const { spec, job } = releaseOf(build, keys);
  // Without a recorded specification, the job may have parts that this deployment does not know.
  const isRewritten = app.spec !== undefined && app.record.Releases[0]?.Spec === null;
  const compiled = new Set(build.compiling?.compilations.map(({ module }) => module.name));
  const { replaces } = build;
  const removed = Object.keys(before).filter((name) => !Object.hasOwn(keys, name));
  return {
    action: { type: 'release', kind: kindOf(app.spec, spec), spec, job, items, build, allowsNewVolumes },
    changes: [
      ...(app.hasFailed && describeChanges(app.spec, spec).length === 0 ? [RECOVERS] : []),
      ...(isRewritten ? [REWRITTEN] : []),
      ...(compiled.size > 0 ? [`A node compiles ${[...compiled].join(', ')}`] : []),
      ...describeStep(app, spec, build, compiled.size > 0),
    ],
    warnings: [
      ...(replaces === undefined || replaces.relation === 'unknown'
        ? []
        : [`this replaces ${describeCommit(replaces)}`]),
      ...(removed.length === 0
        ? []
        : [`the service loses ${removed.join(', ')}, which ${TERMS[app.caller].givenValues} does not set`]),
    ],
  };
}

function describeStep(app: AppState, spec: AppSpec, build: ProjectBuild, compiles: boolean): readonly string[] {
  if (stepLine(build) === '') return [];
  if (needsStep(app, spec, build)) return ['The pre-deploy step runs'];
  return compiles ? ['The pre-deploy step runs if that changes the code'] : [];
}

function checkedValues({ set, unset }: Extract<Change, { kind: 'values' }>): readonly [Values, readonly string[]] {
  const [given, names] = [set ?? {}, unset ?? []];
  if (!isObject(given)) throw appError('APP_SETTING_INVALID', '"set" must be an object of values');
  if (!Array.isArray(names) || names.some((name) => typeof name !== 'string'))
    throw appError('APP_SETTING_INVALID', '"unset" must be a list of names');
  return [new Map(Object.entries(given)), names];
}

function draftValues(app: AppState, set: Values, unset: readonly string[]): Draft {
  requireNoOtherJob(app);
  const { job, spec } = app;
  const before = currentKeys(app);
  const { keys: added, items } = assignItems(app, set);
  const keys = Object.fromEntries(Object.entries({ ...before, ...added }).filter(([name]) => !unset.includes(name)));
  const changed = changedValues(before, keys);
  const warnings = [
    ...valueWarnings(set),
    ...unset
      .filter((name) => !Object.hasOwn(before, name))
      .map((name) => `the app has no stored value ${name.split('=')[0]}`),
    ...embeddedValueWarnings(spec, changed),
  ];
  if (job === undefined || spec === undefined) {
    if (set.size === 0) requireKnown(app);
    const remark = `The namespace "${app.namespace}" has no app "${app.name}" yet. Its first deployment gets the values.`;
    return { action: { type: 'initial-values', keys, items }, changes: describeValues(before, keys), warnings, remark };
  }
  requireProcesses(job);
  // If the job is not stable yet, this may repeat an interrupted command, so its rollout is awaited.
  if (changed.length === 0 && (job.Stable || job.Stop))
    return { action: { type: 'none' }, warnings, remark: 'The app has these values already.' };
  const copy = changed.length === 0 ? job : withValues(job, keys);
  return {
    action: { type: 'release', kind: 'values', spec: withKeys(spec, keys), job: copy, items },
    warnings: [...warnings, ...checkCronSource(job, spec)],
  };
}

const withKeys = (spec: AppSpec, storedKeys: Strings): AppSpec => ({
  ...spec,
  runtime: { ...spec.runtime, storedKeys },
  givenNames: spec.givenNames?.filter((name) => spec.runtime.storedKeys[name] === storedKeys[name]),
});

function embeddedValueWarnings(spec: AppSpec | undefined, changed: readonly string[]): readonly string[] {
  const names = changed.filter((name) => isEmbedded(name, frameworkNamed(spec?.framework))).join(', ');
  return names === ''
    ? []
    : [`${spec?.framework} embeds ${names} in the build, so pages keep the old value until the next \`steppe deploy\``];
}

function draftRevert(app: DeployedApp, to: number | string | undefined, choice: boolean | undefined): Draft {
  const [terms, keepsValues] = [TERMS[app.caller], choice === true];
  const { version, remark } = chooseRevert(app, to, keepsValues);
  // A named version gets its own counts, as `job history` shows them. Other reverts must not undo a scaling.
  const counts =
    keepsValues || to === undefined ? app.spec.processes.map(({ name, count }) => [name, count] as const) : [];
  const job = { ...withCounts(version, new Map(counts)), Stop: app.record.KeepStopped };
  if (!isAppJob(job))
    throw appError(
      'APP_REFUSED',
      `Version ${job.Version} is not from \`steppe deploy\`, so use \`steppe job revert\` for it.`,
    );
  const spec = specOf(app.record, job);
  const [current, earlier] = [currentKeys(app), spec.runtime.storedKeys];
  valuesAt(app, keepsValues ? current : earlier);
  const changed = changedValues(current, earlier);
  const action = { type: 'release', kind: 'revert', spec, job, items: {}, revertOf: job.Version } as const;
  const warnings = checkCronSource(job, spec);
  if (changed.length === 0) return { action, warnings, remark };
  if (!keepsValues) {
    const undone = `the changes to ${changed.join(', ')} since version ${job.Version}`;
    const unconfirmedRevert = `Nothing was reverted, because that would undo ${undone}, and an old value may have been revoked. Choose ${terms.keepValues} to return only to the code, or ${terms.revertValues} to bring back the old values too.`;
    const warning = `the revert undoes ${undone}; ${terms.keepValues} returns only to the code`;
    return { action, warnings: [...warnings, warning], remark, ...(choice === undefined && { unconfirmedRevert }) };
  }
  requireProcesses(job);
  const missingNames = changed.filter((name) => !Object.hasOwn(current, name)).join(', ');
  return {
    action: {
      ...action,
      spec: { ...withKeys(spec, current), givenNames: app.spec.givenNames },
      job: withValues(job, current),
      keepsValues,
    },
    warnings: [
      ...warnings,
      ...(missingNames === '' ? [] : [`version ${job.Version} had ${missingNames}, which the app no longer has`]),
      ...embeddedValueWarnings(spec, changed),
    ],
    remark,
  };
}

/** Checks that the cron jobs can be derived from the service job, as they must be in a release without a build. */
const checkCronSource = (job: Job, { cron }: AppSpec): readonly string[] =>
  Object.keys(cron).length === 0 ? [] : requireDerivable(job);

function draftScale({ job, spec, record }: DeployedApp, counts: Readonly<Record<string, number>>): Draft {
  const names = runningProcesses(spec).map(({ name }) => name);
  for (const [name, count] of Object.entries(counts)) {
    if (!names.includes(name))
      throw appError('APP_SETTING_INVALID', `The app has no process "${name}"; it has ${names.join(', ') || 'none'}`);
    if (!Number.isSafeInteger(count) || count < 0)
      throw appError('APP_SETTING_INVALID', `The count of ${name} must be a whole number of at least 0, got ${count}`);
  }
  const scaled = withCounts(job, new Map(Object.entries(counts)));
  const needsRoom = !job.Stop && spec.processes.some(({ name, count }) => (counts[name] ?? 0) > count);
  return {
    action: { type: 'version', job: scaled, needsRoom },
    changes: describeChanges(spec, specOf(record, scaled)),
  };
}

/**
 * Restarts by a new job version, so that the servers replace the instances as in an update, even if the command ends.
 */
function draftRestart({ job, spec, readAtMs, caller }: DeployedApp): Draft {
  if (job.Stop) throw appError('APP_REFUSED', `The app is stopped. ${TERMS[caller].start} starts it.`);
  const names = spec.processes.filter(({ count }) => count > 0).map(({ name }) => name);
  if (names.length === 0) return { action: { type: 'none' }, remark: 'The app has no instance to restart.' };
  const Meta = { ...job.Meta, [APP_META.restarted]: new Date(readAtMs).toISOString() };
  return {
    action: { type: 'version', job: { ...job, Meta }, needsRoom: true },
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
