import type { Job } from '@steppe/api';
import { JOB_WIRE } from '@steppe/domain';
import { isSameRelease } from '@steppe/domain/internal';
import { goQuote } from '@steppe/values';
import { formatTime } from '../format/time.js';

interface RevertTarget {
  readonly version: number;
  readonly currentVersion: number;
  /** Lines that tell the user about the choice. */
  readonly explanation: readonly string[];
}

/**
 * The newest stable version that would change the job. Reverts, restarts and scaling leave copies of a release in the
 * history, and going back to one of those would undo nothing.
 * @param versions - newest first
 * @throws an `Error` if there is none
 */
export function lastStableVersion([current, ...earlier]: readonly Job[]): RevertTarget {
  if (current === undefined) throw new Error('The job has no versions');
  const stable = earlier.filter(({ Stable, Stop }) => Stable && !Stop);
  const target = stable.find((version, at) => {
    if (current.Stop || !isSameRelease(JOB_WIRE.decode(version, 'Job'), JOB_WIRE.decode(current, 'Job'))) return true;
    // A change of counts that has not become stable is itself the change to undo.
    return at === 0 && !current.Stable && countChanges(current, version).length > 0;
  });
  if (target === undefined) {
    const which = stable.length === 0 ? '' : ' that differs from the current one in more than its counts';
    throw new Error(
      `Job ${goQuote(current.ID)} has no earlier stable version${which}. A version is stable once its deployment has succeeded. To revert to another one, name it; "steppe job history" lists them`,
    );
  }
  const explanation = [
    `Reverting job ${goQuote(current.ID)} from version ${current.Version} to stable version ${target.Version}, submitted ${formatTime(target.SubmitTime)}`,
    ...stable
      .slice(0, stable.indexOf(target))
      .map(({ Version }) => `Skipped version ${Version}: it is the same release as version ${current.Version}`),
    ...(current.Stop ? ['The job was stopped, and starts again'] : []),
    ...countChanges(current, target),
  ];
  return { version: target.Version, currentVersion: current.Version, explanation };
}

const countChanges = (from: Job, to: Job): readonly string[] =>
  (to.TaskGroups ?? []).flatMap(({ Name, Count }) => {
    const before = from.TaskGroups?.find((group) => group.Name === Name)?.Count ?? Count;
    return before === Count ? [] : [`The count of group ${goQuote(Name)} changes from ${before} to ${Count}`];
  });
