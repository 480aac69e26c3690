// An app keeps the helper with which it was deployed, also across `app env set` and reverts.
import type { Job } from '@steppe/api';
import { APP_META } from '@steppe/domain/apps/internal';
import { HELPER_DIRECTORY } from '../jobs/app-runtime.js';
import type { Strings } from '../record/app-spec.js';

/** That of 0.4.0 counts as 1, and exits on some requests. Up to 2, it serves the files of earlier releases without asking the app. */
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

/** Whether a job must be deployed again. It may also come from `steppe deploy -output`. A site has no login. */
export const hasFaultyHelper = ({ Meta, TaskGroups }: Job): boolean =>
  (TaskGroups ?? [])
    .flatMap(({ Tasks }) => Tasks ?? [])
    .some(
      ({ Config, Env }) =>
        servesFiles(Config ?? {}, Env ?? {}) &&
        Number(Meta?.[APP_META.helper] ?? 1) < (isSite(Config ?? {}) ? 2 : HELPER_VERSION),
    );

export const judgeHelper = (job: Job): readonly string[] =>
  hasFaultyHelper(job) ? [`${FAULTY_HELPER}. \`steppe deploy\` replaces that, even if the code is unchanged`] : [];
