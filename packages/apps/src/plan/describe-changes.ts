import type { AppRelease } from '@steppe/api';
import { formatDurationMs } from '@steppe/values/internal';
import { isDeepStrictEqual } from 'node:util';
import { codeOf } from '../jobs/app-runtime.js';
import type { AppSpec, Strings } from '../record/app-spec.js';
import { runningProcesses } from '../record/deployed-job.js';
import { CHECK_TIMEOUT_MS } from '../record/settings.js';

type Named = Readonly<Record<string, unknown>>;

/** @param before - `undefined` for a new app */
export function describeChanges(before: AppSpec | undefined, after: AppSpec): readonly string[] {
  const compare = (subject: string, select: (spec: AppSpec) => Named): readonly string[] =>
    describeSets(subject, before === undefined ? {} : select(before), select(after));
  return [
    ...(before === undefined ? [] : describeFiles(before.runtime, after.runtime)),
    ...compare('Processes', (spec) =>
      Object.fromEntries(runningProcesses(spec).map(({ name, module, args }) => [name, [module, args]])),
    ),
    ...describeSettings(before, after),
    ...describeValues(before?.runtime.storedKeys ?? {}, after.runtime.storedKeys),
    ...compare('Domains', ({ domains }) => Object.fromEntries(domains.map((domain) => [domain, true]))),
    ...compare('Cron tasks', ({ cron }) => cron),
    ...compare('Volumes', ({ runtime }) =>
      Object.fromEntries(runtime.volumes.map(({ source, destination }) => [source, destination])),
    ),
  ];
}

export const describeValues = (before: Strings, after: Strings): readonly string[] =>
  describeSets('Values', before, after);

/** Classifies a release. A deployment with the same files and settings counts as a change of values. */
export function kindOf(before: AppSpec | undefined, after: AppSpec): AppRelease['Kind'] {
  const values = before === undefined ? [] : describeValues(before.runtime.storedKeys, after.runtime.storedKeys);
  return values.length > 0 && describeChanges(before, after).length === values.length ? 'values' : 'code';
}

function describeFiles(before: AppSpec['runtime'], after: AppSpec['runtime']): readonly string[] {
  if (!isDeepStrictEqual(codeOf(before), codeOf(after))) return ['Code: other files'];
  return before.node !== after.node || isDeepStrictEqual(before.artifacts, after.artifacts)
    ? []
    : ["Code: the same, with other files of Steppe's helper or of earlier releases"];
}

function describeSets(subject: string, before: Named, after: Named): readonly string[] {
  const names = Object.keys(after);
  const verbs = {
    adds: names.filter((name) => !Object.hasOwn(before, name)),
    changes: names.filter((name) => Object.hasOwn(before, name) && !isDeepStrictEqual(before[name], after[name])),
    removes: Object.keys(before).filter((name) => !Object.hasOwn(after, name)),
  };
  const parts = Object.entries(verbs).flatMap(([verb, list]) =>
    list.length === 0 ? [] : `${verb} ${list.join(', ')}`,
  );
  return parts.length === 0 ? [] : [`${subject}: ${parts.join('; ')}`];
}

function describeSettings(before: AppSpec | undefined, after: AppSpec): readonly string[] {
  const old = before === undefined ? new Map<string, string>() : settingTexts(before);
  return [...settingTexts(after)].flatMap(([name, text]) => {
    if (old.has(name)) return old.get(name) === text ? [] : `The ${name} changes from ${old.get(name)} to ${text}`;
    return name.startsWith('count') && text !== '1' ? `The ${name} is ${text}` : [];
  });
}

function settingTexts(spec: AppSpec): ReadonlyMap<string, string> {
  const {
    hasCanary: canary,
    healthyDeadlineMs,
    run = '',
    sticky = false,
    restartUnhealthy = false,
    privatePort = 'default',
    checkTimeoutMs = CHECK_TIMEOUT_MS,
    ...others
  } = spec.settings;
  const { isolation, stopTimeoutMs } = spec.runtime;
  const times = {
    healthyDeadline: formatDurationMs(healthyDeadlineMs),
    stopTimeout: formatDurationMs(stopTimeoutMs),
    checkTimeout: formatDurationMs(checkTimeoutMs),
  };
  return new Map([
    ...runningProcesses(spec).flatMap(({ name, count, cpu, memory }) => [
      [`count of ${name}`, `${count}`] as const,
      [`CPU of ${name}`, `${cpu} MHz`] as const,
      [`memory of ${name}`, `${memory} MiB`] as const,
    ]),
    ['backup command', spec.backup === undefined ? 'none' : JSON.stringify(spec.backup)],
    ['version of Node.js', spec.runtime.node ?? 'that of the nodes'],
    ...Object.entries({ ...others, ...times, canary, run, sticky, restartUnhealthy, privatePort, isolation }).map(
      ([name, value]) => [`setting ${name}`, JSON.stringify(value)] as const,
    ),
  ]);
}
