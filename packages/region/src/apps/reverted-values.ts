// These rules keep a revert from restoring a stored value by accident, because it may be a revoked password.
import type { Job } from '@steppe/domain';
import { isAppService, revertedValues } from '@steppe/domain/apps/internal';
import type { StateReader } from '@steppe/state';
import { regionError } from '../errors.js';
import { jobVersions } from '../scheduling/job-rows.js';
import { readApp } from './read-app.js';

const envsOf = ({ taskGroups }: Job): readonly Readonly<Record<string, string>>[] =>
  taskGroups.flatMap(({ tasks }) => tasks.map(({ env }) => env));

/** Names the stored values that differ between two versions of a job. */
export const changedBetween = (a: Job, b: Job): readonly string[] => revertedValues(envsOf(a), envsOf(b));

/**
 * Refuses a revert that would change stored values, if its caller has not asked for that.
 * @throws JOB_REVERT_REFUSED
 */
export function requireSameValues(current: Job, reverted: Job, version: number): void {
  const names = changedBetween(current, reverted).join(', ');
  if (names === '') return;
  const keep = isAppService(current) ? `; \`steppe app revert -keep-values ${version}\` returns only to the code` : '';
  throw regionError(
    'JOB_REVERT_REFUSED',
    `the revert would undo the changes to the stored ${names}. \`steppe job revert -revert-values\`, or "RevertValues": true in the request, allows that${keep}`,
  );
}

/**
 * Checks a rollback, which may undo the values that the failed release has changed, but not those that it has only
 * carried over.
 * @returns the objections to the rollback
 */
export function rollbackObjections(reader: StateReader, failed: Job, stable: Job): readonly string[] {
  const release = isAppService(failed) ? readApp(reader, failed)?.releases[0] : undefined;
  const before = release && jobVersions(reader, failed).find(({ version }) => version < release.version);
  if (before === undefined) return [];
  const own = changedBetween(before, failed);
  const names = changedBetween(failed, stable).filter((name) => !own.includes(name));
  return names.length === 0
    ? []
    : [`that would undo the earlier changes to ${names.join(', ')}, so choose with \`steppe app revert\``];
}
