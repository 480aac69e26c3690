// An app keeps the helper with which it was deployed, also across `app env set` and reverts.
import type { Job } from '@steppe/api';
import { APP_META } from '@steppe/domain/apps/internal';
import { HELPER_DIRECTORY } from '../jobs/app-runtime.js';
import type { Strings } from '../record/app-spec.js';

/** That of 0.4.0 counts as 1, and exits on some requests. */
export const HELPER_VERSION = 2;

export const FAULTY_HELPER = 'any visitor can end the app through the file server that 0.4.0 has uploaded with it';

interface Command {
  readonly module?: unknown;
  readonly args?: unknown;
}

/** Whether the helper answers requests in a task: for a site, or for the hashed files of earlier releases. */
export const servesFiles = ({ module, args }: Command, env: Strings): boolean =>
  'STEPPE_APP_ASSETS' in env ||
  (typeof module === 'string' &&
    module.startsWith(`${HELPER_DIRECTORY}/`) &&
    Array.isArray(args) &&
    args[0] === 'site');

/** Whether a job must be deployed again. It may also come from `steppe deploy -output`. */
export const hasFaultyHelper = ({ Meta, TaskGroups }: Job): boolean =>
  Number(Meta?.[APP_META.helper] ?? 1) < HELPER_VERSION &&
  (TaskGroups ?? []).some(({ Tasks }) => Tasks?.some(({ Config, Env }) => servesFiles(Config ?? {}, Env ?? {})));

export const judgeHelper = (job: Job): readonly string[] =>
  hasFaultyHelper(job) ? [`${FAULTY_HELPER}. \`steppe deploy\` replaces that, even if the code is unchanged`] : [];
