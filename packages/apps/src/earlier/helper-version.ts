// An app keeps the helper with which it was deployed, unless that is faulty.
import type { Job, JobInput } from '@steppe/api';
import { APP_META } from '@steppe/domain/apps/internal';
import { isObject } from '@steppe/values/internal';
import type { ShippedProgram } from '../built-in/program-files.js';
import { HELPER_DIRECTORY } from '../jobs/app-runtime.js';
import type { ReleaseAction } from '../plan/plan.js';
import type { Strings } from '../record/app-spec.js';

/** The helper of 0.4.0 counts as version 1, and exits on some requests. Up to version 2, it serves the files of earlier releases without asking the app. */
export const HELPER_VERSION = 3;

export const FAULTY_HELPER =
  'any visitor can end the app, or bypass its login, through the file server that an earlier version has uploaded with it';

interface Command {
  readonly module?: unknown;
  readonly args?: unknown;
}

const isSite = ({ module, args }: Command): boolean =>
  typeof module === 'string' && module.startsWith(`${HELPER_DIRECTORY}/`) && Array.isArray(args) && args[0] === 'site';

/** Whether the helper answers requests in a task: for a site, or for the hashed files of earlier releases. */
export const servesFiles = (command: Command, env: Strings): boolean => 'STEPPE_APP_ASSETS' in env || isSite(command);

/** Whether a job needs today's helper. It may also come from `steppe deploy -output`. A site has no login. */
export const hasFaultyHelper = ({ Meta, TaskGroups }: JobInput): boolean =>
  (TaskGroups ?? [])
    .flatMap(({ Tasks }) => Tasks ?? [])
    .some(
      ({ Config, Env }) =>
        servesFiles(Config ?? {}, Env ?? {}) &&
        Number(Meta?.[APP_META.helper] ?? 1) < (isSite(Config ?? {}) ? 2 : HELPER_VERSION),
    );

/** The entry point of a helper in a bundle, or in a checkout. */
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

/** A release that copies a version, with another helper. All else stays as the servers have checked it. */
export const withHelper = (action: ReleaseAction, helper: ShippedProgram): ReleaseAction => ({
  ...action,
  job: jobWithHelper(action.job, helper),
  spec: replaceHelper(action.spec, helper),
});

/** For comparing releases, because another helper alone is no change that a user has made. */
export const withoutHelper = (job: Job): Job => jobWithHelper(job, { source: '', module: '' });

export const judgeHelper = (job: Job): readonly string[] =>
  hasFaultyHelper(job) ? [`${FAULTY_HELPER}. \`steppe deploy\` or \`steppe upgrade -jobs\` replaces that`] : [];
