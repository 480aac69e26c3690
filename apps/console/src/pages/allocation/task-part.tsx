import type { TaskState } from '@steppe/api';
import { client } from '../../data/client.js';
import { Action } from '../../parts/action.js';
import { DataTable } from '../../parts/data-table.js';
import { Label } from '../../parts/label.js';
import { Moment, msOf } from '../../parts/moment.js';

interface TaskProps {
  /** Id of the allocation. */
  readonly id: string;
  readonly namespace: string;
  readonly name: string;
  readonly state: TaskState;
}

/** A task with its events. */
export function TaskPart({ id, namespace, name, state }: TaskProps) {
  const restart = async (): Promise<string> => {
    await client.put('/v1/client/allocation/{id}/restart', { id }, { TaskName: name });
    return 'Restarted.';
  };
  const events = (state.Events ?? []).toReversed();
  return (
    <li>
      <h3>
        {name} <Label status={state.Failed ? 'failed' : state.State} />{' '}
        {state.State === 'running' ? (
          <Action
            needs={`NsOpAnyOf ${namespace} alloc-lifecycle`}
            run={restart}
            consequence={`The task "${name}" will restart.`}
          >
            Restart the task
          </Action>
        ) : null}
      </h3>
      <DataTable
        caption={`Events of ${name}`}
        nothing="No events yet."
        rows={events}
        keyOf={({ Time, Type }) => `${Time} ${Type}`}
        columns={[
          { name: 'Time', show: ({ Time }) => <Moment at={msOf(Time)} /> },
          { name: 'Event', show: ({ Type }) => Type },
          { name: 'Details', show: ({ DisplayMessage }) => DisplayMessage },
        ]}
      />
    </li>
  );
}
