// This module replaces faulty helpers. Otherwise, an app keeps the helper with which it was deployed.
import type { Job, JobInput } from '@steppe/api';
import { APP_META } from '@steppe/domain/apps/internal';
import { isObject } from '@steppe/values/internal';
import type { ShippedProgram } from '../built-in/program-files.js';
import { HELPER_DIRECTORY } from '../jobs/app-runtime.js';
import type { ReleaseAction } from '../plan/plan.js';
import type { Strings } from '../record/app-spec.js';

/**
 * The current version of the helper. Version 1, from Steppe 0.4.0, exits on some requests. Versions 1 and 2 serve the
 * files of earlier releases without asking the app.
 */
export const HELPER_VERSION = 3;
const OLDEST_SAFE_FOR_SITES = 2;

export const FAULTY_HELPER =
  'any visitor can end the app, or bypass its login, through the file server that an earlier version has uploaded with it';

interface Command {
  readonly module?: unknown;
  readonly args?: unknown;
}

const isSite = ({ module, args }: Command): boolean =>
  typeof module === 'string' && module.startsWith(`${HELPER_DIRECTORY}/`) && Array.isArray(args) && args[0] === 'site';

/** Whether the helper answers requests in a task, either for a site or for the hashed files of earlier releases. */
export const servesFiles = (command: Command, env: Strings): boolean => 'STEPPE_APP_ASSETS' in env || isSite(command);

/**
 * Whether a job needs the current helper. This includes jobs from `steppe deploy -output`. Version 2 is good enough for
 * a site, which has no login to bypass.
 */
export const hasFaultyHelper = ({ Meta, TaskGroups }: JobInput): boolean =>
  (TaskGroups ?? [])
    .flatMap(({ Tasks }) => Tasks ?? [])
    .some(
      ({ Config, Env }) =>
        servesFiles(Config ?? {}, Env ?? {}) &&
        Number(Meta?.[APP_META.helper] ?? 1) < (isSite(Config ?? {}) ? OLDEST_SAFE_FOR_SITES : HELPER_VERSION),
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
