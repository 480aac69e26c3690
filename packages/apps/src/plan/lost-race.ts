// This module decides whether a deployment may go on after concurrent changes. Its author has not seen those changes,
// so it must not undo any of them.
import { changedValues } from '@steppe/domain/apps/internal';
import { currentCommit, describeCommit } from '../project/commit.js';
import type { AppState } from '../record/app-state.js';
import { specOf } from '../record/release-spec.js';
import { currentKeys } from '../record/stored-values.js';
import type { FullPlan } from './plan.js';

/** Describes a concurrent change after which no deployment may go on automatically, if there was one. */
export function findObstacle(before: AppState, now: AppState): string | undefined {
  if (before.job !== undefined && before.job.CreateIndex !== now.job?.CreateIndex) return 'somebody has destroyed it';
  const releases = releasesSince(before, now);
  if (releases.some(({ Kind, Automatic }) => Kind === 'revert' && !Automatic)) return 'somebody has reverted it';
  if (releases.some(({ Spec }) => Spec === null) || (now.job !== undefined && now.spec === undefined))
    return 'somebody has edited its job';
  if (now.job?.Stop === true && !now.record.KeepStopped && before.job?.Stop !== true)
    return 'somebody has stopped its job';
  return undefined;
}

/**
 * Describes a concurrent change that the new plan would undo, if there was one.
 * @param before - the state on which the first plan was based
 */
export function findUndone(before: AppState, { app: now, action }: FullPlan): string | undefined {
  if (action.type !== 'release') return undefined;
  const { build, spec } = action;
  if (build?.replaces !== undefined && currentCommit(now.record) !== currentCommit(before.record))
    return `it now has ${describeCommit(build.replaces)}`;

  const replaced = changedValues(currentKeys(now), spec.runtime.storedKeys);
  const values = changedValues(currentKeys(before), currentKeys(now)).filter((name) => replaced.includes(name));
  if (values.length > 0) return `somebody has changed ${values.join(', ')}, which this deployment would undo`;

  // Counts that another deployment has set do not count as scaling, because a later deployment may change settings.
  const deployment = releasesSince(before, now).find(({ Kind }) => Kind === 'code');
  const deployed = now.versions.find(({ Version }) => Version === deployment?.Version);
  const unscaled = deployed === undefined ? before.spec : specOf(now.record, deployed);
  const scaled = now.spec?.processes.find((process) =>
    [unscaled, spec].every((each) =>
      each?.processes.some(({ name, count }) => name === process.name && count !== process.count),
    ),
  );
  return scaled && `somebody has scaled ${scaled.name} to ${scaled.count}, which this deployment would undo`;
}

const releasesSince = ({ job }: AppState, { record }: AppState): AppState['record']['Releases'] =>
  record.Releases.filter(({ Version }) => Version > (job?.Version ?? -1));
