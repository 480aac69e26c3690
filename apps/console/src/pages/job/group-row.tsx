import type { AllocationListStub, ScalingEvent, TaskGroup } from '@steppe/api';
import { History, SquareTerminal } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { actionsOf, type TaskAction } from '../../data/task-actions.js';
import { counted, formatBytes, formatMhz } from '../../data/units.js';
import { useLive } from '../../data/use-live.js';
import { Moment, msOf } from '../../parts/moment.js';
import { Shown } from '../../parts/shown.js';
import { Squares } from '../../parts/squares.js';
import type { JobKey } from './job-key.js';
import { Restart } from './restart.js';
import { Scale } from './scale.js';
import type { JobView } from './use-job.js';

interface GroupRowProps {
  readonly view: JobView;
  readonly group: TaskGroup;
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

/** A group of a job: its allocations, and how many there should be. */
export function GroupRow({ view, group, counts, allocations, hasSquares }: GroupRowProps) {
  const [showsHistory, setShowsHistory] = useState(false);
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
        <Scale view={view} group={group} />
        <Restart view={view} group={group.Name} isDisabled={hasSquares && example === undefined} />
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
          <ScalingEvents of={view.of} group={group.Name} />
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
