import { findActiveDeployment, reasonNotToRestart, restartUntilHealthy } from '@steppe/api/internal';
import { RotateCw } from 'lucide-preact';
import { useEffect, useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { useLeaveGuard } from '../../data/leave-guard.js';
import { problemOf } from '../../data/problem-of.js';
import { counted } from '../../data/units.js';
import { Action } from '../../parts/action.js';
import { sentence } from '../../parts/sentence.js';
import type { JobKey } from './job-key.js';
import { newestFirst, type JobView } from './use-job.js';

interface RestartProps {
  readonly view: JobView;
  readonly group: string;
  readonly isDisabled: boolean;
}

/** Does what `steppe job restart -group=NAME -on-error=fail` does. Leaving the page ends it, as Ctrl-C ends the command. */
export function Restart({ view: { of }, group, isDisabled }: RestartProps) {
  const [progress, setProgress] = useState<string>();
  const [left] = useState(() => new AbortController());
  useEffect(() => () => left.abort(), []);
  useLeaveGuard(progress && 'The restart is not finished, and ends if you leave. Leave anyway?');
  const restart = (): Promise<string> =>
    restartGroup(of, group, { report: setProgress, signal: left.signal }).finally(() => setProgress(undefined));
  return (
    <>
      <Action
        icon={RotateCw}
        needs={`NsOpAnyOf ${of.namespace} alloc-lifecycle`}
        isDisabled={isDisabled}
        run={restart}
        consequence={`The running tasks of "${group}" will restart, one allocation at a time. Each must be healthy again before the next follows, so keep this page open.`}
      >
        Restart
      </Action>
      {progress === undefined ? null : (
        <span class="quiet" role="status">
          {progress}
        </span>
      )}
    </>
  );
}

async function restartGroup(
  job: JobKey,
  group: string,
  { report, signal }: { readonly report: (progress: string) => void; readonly signal: AbortSignal },
): Promise<string> {
  // The page of a large job has only some of its allocations.
  const all = await client.get('/v1/job/{id}/allocations', job);
  const running = newestFirst(all).filter((each) => each.TaskGroup === group && reasonNotToRestart(each) === undefined);
  for (const [done, { ID: id }] of running.entries()) {
    report(`Restarting ${done + 1} of ${running.length}…`);
    const stopped = `The restart has ended after ${done} of ${counted(running.length, 'allocation')}`;
    if ((await findActiveDeployment(client, job)) !== undefined)
      throw new Error(`${stopped}, because a deployment of the job is active.`);
    const key = { id, namespace: job.namespace };
    const restartTasks = (): Promise<unknown> => client.put('/v1/client/allocation/{id}/restart', key, {}, { signal });
    try {
      await (done === running.length - 1
        ? restartTasks()
        : restartUntilHealthy(client, { ...key, signal }, restartTasks));
    } catch (error) {
      throw new Error(`${stopped}, at ${id.slice(0, 8)}: ${sentence(problemOf(error))}`, { cause: error });
    }
  }
  return `Restarted ${counted(running.length, 'allocation')}.`;
}
