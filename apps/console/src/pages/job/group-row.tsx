import type { AllocationListStub, ScalingEvent, TaskGroup } from '@steppe/api';
import { History, RotateCw, SquareTerminal } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { client } from '../../data/client.js';
import { actionsOf, type TaskAction } from '../../data/task-actions.js';
import { counted, formatBytes, formatMhz } from '../../data/units.js';
import { useLive } from '../../data/use-live.js';
import { Action } from '../../parts/action.js';
import { IfAllowed } from '../../parts/if-allowed.js';
import { Moment, msOf } from '../../parts/moment.js';
import { Shown } from '../../parts/shown.js';
import { Squares } from '../../parts/squares.js';
import { pathOf, type JobKey } from './job-key.js';

interface GroupProps {
  readonly group: TaskGroup;
  readonly of: JobKey;
}

interface GroupRowProps extends GroupProps {
  /** How many allocations run, in words. */
  readonly counts: string | undefined;
  readonly allocations: readonly AllocationListStub[];
  readonly hasSquares: boolean;
}

interface Props {
  readonly of: JobKey;
  /** Name of the group. */
  readonly group: string;
}

/** Where an action runs: in a task of one allocation. The user starts it there. */
const actionLink = (id: string, { task, name }: TaskAction): string =>
  `/allocations/${id}?${new URLSearchParams({ terminal: task, action: name }).toString()}`;

const isRunning = ({ ClientStatus, DesiredStatus }: AllocationListStub): boolean =>
  ClientStatus === 'running' && DesiredStatus === 'run';

/** What each allocation of a group consists of. */
function sizeOf({ Tasks }: TaskGroup): string {
  const sum = (name: 'CPU' | 'Cores' | 'MemoryMB'): number =>
    (Tasks ?? []).reduce((total, { Resources }) => total + (Resources?.[name] ?? 0), 0);
  return [
    counted(Tasks?.length ?? 0, 'task'),
    ...(sum('Cores') > 0 ? [counted(sum('Cores'), 'core')] : []),
    ...(sum('CPU') > 0 ? [formatMhz(sum('CPU'))] : []),
    formatBytes(sum('MemoryMB') * 2 ** 20),
  ].join(' · ');
}

function Scale({ group, of: key }: GroupProps) {
  const [text, setText] = useState<string>();
  const wanted = `${group.Count ?? 1}`;
  const scale = async (): Promise<string> => {
    const request = { Count: Number(text), Target: { Group: group.Name }, Message: 'web console' };
    await client.put('/v1/job/{id}/scale', key, request);
    setText(undefined);
    return `Scaling "${group.Name}" to ${request.Count}.`;
  };
  return (
    <IfAllowed needs={`PUT ${pathOf(key, '/scale')}`}>
      <form class="actions" onSubmit={(event) => event.preventDefault()}>
        <label>
          Count{' '}
          <input
            type="number"
            min={0}
            value={text ?? wanted}
            onInput={({ currentTarget }) => setText(currentTarget.value)}
          />
        </label>
        <Action run={scale} isDisabled={!/^\d+$/.test(text ?? '') || text === wanted}>
          Scale
        </Action>
      </form>
    </IfAllowed>
  );
}

/** A group of a job: its allocations, and how many there should be. */
export function GroupRow({ group, of: key, counts, allocations, hasSquares }: GroupRowProps) {
  const [showsHistory, setShowsHistory] = useState(false);
  const restart = async (): Promise<string> => {
    // The page of a large job has only some of them.
    const all = await client.get('/v1/job/{id}/allocations', key);
    const running = all.filter((each) => each.TaskGroup === group.Name && isRunning(each));
    for (const { ID } of running)
      await client.put('/v1/client/allocation/{id}/restart', { id: ID }, { AllTasks: true });
    return `Restarted ${counted(running.length, 'allocation')}.`;
  };
  const example = allocations.find(isRunning);
  const actions = actionsOf(group);
  return (
    <li class="task-group">
      <div>
        <h3 title={group.Name}>{group.Name}</h3>
        <span class="quiet">{sizeOf(group)}</span>
      </div>
      <div class="task-group-state">
        {hasSquares && allocations.length > 0 ? <Squares allocations={allocations} max={48} /> : null}
        <span>{counts}</span>
      </div>
      <div class="actions">
        <Scale group={group} of={key} />
        <Action
          icon={RotateCw}
          needs={`NsOpAnyOf ${key.namespace} alloc-lifecycle`}
          isDisabled={hasSquares && example === undefined}
          run={restart}
          consequence={`The running tasks of "${group.Name}" will restart, one allocation at a time.`}
        >
          Restart
        </Action>
        <button
          aria-label="Scaling history"
          title="Scaling history"
          aria-expanded={showsHistory}
          onClick={() => setShowsHistory(!showsHistory)}
        >
          <History />
        </button>
      </div>
      {actions.length === 0 || example === undefined ? null : (
        <div class="actions wide">
          <span class="quiet">Actions</span>
          {actions.map((action) => (
            <Link key={`${action.task} ${action.name}`} class="button" href={actionLink(example.ID, action)}>
              <SquareTerminal />
              {action.name}
            </Link>
          ))}
        </div>
      )}
      {showsHistory ? (
        <div class="wide">
          <ScalingEvents of={key} group={group.Name} />
        </div>
      ) : null}
    </li>
  );
}

const changeOf = ({ PreviousCount, Count }: ScalingEvent): string =>
  Count === null || Count === PreviousCount ? '' : `scaled from ${PreviousCount} to ${Count}`;

/** Who has scaled a group, and when. */
function ScalingEvents({ of: key, group }: Props) {
  const scale = useLive('/v1/job/{id}/scale', key);
  return (
    <Shown live={scale}>
      {({ TaskGroups }) => {
        const events = TaskGroups[group]?.Events ?? [];
        if (events.length === 0) return <p class="quiet">No scaling events.</p>;
        return (
          <ul class="plain">
            {events.map((event) => (
              <li key={event.Time} class={event.Error ? 'problem' : ''}>
                <Moment at={msOf(event.Time)} /> {changeOf(event)} <span class="quiet">{event.Message}</span>
              </li>
            ))}
          </ul>
        );
      }}
    </Shown>
  );
}
