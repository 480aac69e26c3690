// This module replaces faulty helpers. Otherwise, an app keeps the helper with which it was deployed.
import type { Job, JobInput } from '@steppe/api';
import { APP_META, HELPER_DIRECTORY, HELPER_VERSION, runsFaultyHelper } from '@steppe/domain/apps/internal';
import { isObject } from '@steppe/values/internal';
import type { ShippedProgram } from '../built-in/program-files.js';
import type { ReleaseAction } from '../plan/plan.js';

export const FAULTY_HELPER =
  'any visitor can end the app, or bypass its login, through the file server that an earlier version has uploaded with it';

export const hasFaultyHelper = ({ Meta, TaskGroups }: JobInput): boolean =>
  runsFaultyHelper(
    Meta ?? {},
    (TaskGroups ?? [])
      .flatMap(({ Tasks }) => Tasks ?? [])
      .map(({ Config, Env }) => ({ config: Config ?? {}, env: Env ?? {} })),
  );

/** Matches the path of the helper's entry point, which differs between a bundle and a checkout. */
const ENTRY_POINT = /(?<=(?:^local|\$\{NOMAD_TASK_DIR\})\/helper\/)[\w@./-]{1,200}/g;

function replaceHelper<T>(value: T, { source, module }: ShippedProgram): T {
  return JSON.parse(JSON.stringify(value), (key, each: unknown) => {
    if (key === 'module' || key === 'NODE_OPTIONS') return String(each).replace(ENTRY_POINT, module);
    if (!isObject(each)) return each;
    if (each['destination'] === HELPER_DIRECTORY) return { ...each, source };
    return [HELPER_DIRECTORY, `${HELPER_DIRECTORY}/`].some((path) => path === each['RelativeDest'])
      ? { ...each, GetterSource: source }
      : each;
  });
}

const jobWithHelper = <J extends JobInput>(job: J, helper: ShippedProgram): J => ({
  ...job,
  Meta: { ...job.Meta, [APP_META.helper]: `${HELPER_VERSION}` },
  TaskGroups: replaceHelper(job.TaskGroups ?? null, helper),
});

/** Replaces the helper in a release that copies a job version. Everything else stays as the servers have checked it. */
export const withHelper = (action: ReleaseAction, helper: ShippedProgram): ReleaseAction => ({
  ...action,
  job: jobWithHelper(action.job, helper),
  spec: replaceHelper(action.spec, helper),
});

/**
 * Blanks the helper of a job, so that a comparison of releases ignores it. A new helper is not a change by the user.
 */
export const withoutHelper = (job: Job): Job => jobWithHelper(job, { source: '', module: '' });

export const helperWarnings = (job: Job): readonly string[] =>
  hasFaultyHelper(job) ? [`${FAULTY_HELPER}. \`steppe deploy\` or \`steppe upgrade -jobs\` replaces that`] : [];
