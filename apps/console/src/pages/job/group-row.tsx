import type { AllocationListStub, TaskGroup } from '@steppe/api';
import { useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { client } from '../../data/client.js';
import type { TaskAction } from '../../data/task-actions.js';
import { actionsOf } from '../../data/task-actions.js';
import { Action } from '../../parts/action.js';
import { isTerminal } from '../../parts/allocation-columns.js';
import { IfAllowed } from '../../parts/if-allowed.js';
import { Squares } from '../../parts/squares.js';
import type { JobKey } from './job-key.js';
import { pathOf } from './job-key.js';
import { ScalingEvents } from './scaling-events.js';

/** Where an action runs: in a task of one allocation. The user starts it there. */
const actionLink = (id: string, { task, name }: TaskAction): string =>
  `/allocations/${id}?${new URLSearchParams({ terminal: task, action: name }).toString()}`;

/** A group of a job: its allocations, and how many there should be. */
export function GroupRow({
  group,
  of: key,
  allocations,
}: {
  readonly group: TaskGroup;
  readonly of: JobKey;
  readonly allocations: readonly AllocationListStub[];
}) {
  const [count, setCount] = useState<number>();
  const wanted = group.Count ?? 1;
  const scale = async (): Promise<string> => {
    await client.put('/v1/job/{id}/scale', key, {
      Count: count ?? wanted,
      Target: { Group: group.Name },
      Message: 'web console',
    });
    setCount(undefined);
    return 'Scaling.';
  };
  const restart = async (): Promise<string> => {
    const running = allocations.filter(({ ClientStatus }) => ClientStatus === 'running');
    for (const { ID } of running)
      await client.put('/v1/client/allocation/{id}/restart', { id: ID }, { AllTasks: true });
    return `Restarted ${running.length}.`;
  };
  const current = allocations.filter((each) => !isTerminal(each) || each.DesiredStatus === 'run');
  const running = current.filter(({ ClientStatus }) => ClientStatus === 'running');
  const complete = current.filter(({ ClientStatus }) => ClientStatus === 'complete').length;
  const actions = actionsOf(group);
  const canaries = running.filter(({ DeploymentStatus }) => DeploymentStatus?.Canary === true).length;
  return (
    <li>
      <h3>{group.Name}</h3>
      <p>
        {running.length - canaries} of {wanted} running
        {complete === 0 ? '' : `, ${complete} complete`}
        {canaries === 0 ? '' : `, and ${canaries} ${canaries === 1 ? 'canary' : 'canaries'}`}{' '}
        <Squares allocations={current} />
      </p>
      {actions.length === 0 || running[0] === undefined ? null : (
        <p class="actions">
          Actions
          {actions.map(({ task, name }) => (
            <Link key={`${task} ${name}`} href={actionLink(running[0]?.ID ?? '', { task, name })}>
              {name}
            </Link>
          ))}
        </p>
      )}
      <form class="filters" onSubmit={(event) => event.preventDefault()}>
        <IfAllowed needs={`PUT ${pathOf(key, '/scale')}`}>
          <label>
            Count{' '}
            <input
              type="number"
              min={0}
              value={count ?? wanted}
              onInput={({ currentTarget }) => setCount(currentTarget.valueAsNumber)}
            />
          </label>
        </IfAllowed>
        <Action
          needs={`PUT ${pathOf(key, '/scale')}`}
          run={scale}
          isDisabled={count === undefined || Number.isNaN(count) || count === wanted}
        >
          Scale
        </Action>
        <Action
          needs={`NsOpAnyOf ${key.namespace} alloc-lifecycle`}
          isDisabled={allocations.every(({ ClientStatus }) => ClientStatus !== 'running')}
          run={restart}
          consequence={`The running tasks of "${group.Name}" will restart, one allocation at a time.`}
        >
          Restart
        </Action>
      </form>
      <ScalingEvents of={key} group={group.Name} />
    </li>
  );
}
