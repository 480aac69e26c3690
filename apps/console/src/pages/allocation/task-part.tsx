import type { Allocation, TaskState } from '@steppe/api';
import { RotateCw } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { client } from '../../data/client.js';
import { formatBytes, formatMhz } from '../../data/units.js';
import { Action } from '../../parts/action.js';
import { allocationStatus, isTerminal } from '../../parts/allocation-columns.js';
import { Card } from '../../parts/card.js';
import { DataTable } from '../../parts/data-table.js';
import { Facts } from '../../parts/facts.js';
import { Label } from '../../parts/label.js';
import { logsLink } from '../../parts/logs/logs-link.js';
import { Moment, msOf } from '../../parts/moment.js';
import { groupOf } from './group-of.js';

const BYTES_PER_MB = 1_048_576;

interface TaskProps {
  readonly of: Allocation;
  readonly name: string;
  readonly state: TaskState;
}

function TaskLabel({ of: allocation, name, state: { State, Failed } }: TaskProps) {
  const { label, tone, problem } = allocationStatus(allocation);
  if (Failed) return <Label status="failed" />;
  // The last report of a lost node is stale.
  const isStale = State !== 'dead' && ['lost', 'unknown'].includes(label);
  return isStale || problem?.Task === name ? <Label status={label} tone={tone} /> : <Label status={State} />;
}

/** A task with its events. */
export function TaskPart(props: TaskProps) {
  const { of: allocation, name, state } = props;
  const { ID: id, Namespace, AllocatedResources } = allocation;
  const restart = async (): Promise<string> => {
    await client.put('/v1/client/allocation/{id}/restart', { id }, { TaskName: name });
    return 'Restarted.';
  };
  const task = groupOf(allocation).Tasks?.find(({ Name }) => Name === name);
  const reserved = AllocatedResources?.Tasks[name];
  const { Hook, Sidecar } = task?.Lifecycle ?? {};
  const actions = (
    <>
      <Link class="button" href={logsLink(id, name)} aria-label={`Logs of ${name}`}>
        Logs
      </Link>
      {state.State === 'running' && !isTerminal(allocation) ? (
        <Action
          needs={`NsOpAnyOf ${Namespace} alloc-lifecycle`}
          icon={RotateCw}
          run={restart}
          consequence={`The task "${name}" will restart.`}
        >
          Restart task
        </Action>
      ) : null}
    </>
  );
  return (
    <Card title={`Task ${name}`} actions={actions}>
      <div class="task-facts">
        <TaskLabel {...props} />
        <Facts
          isInline
          of={[
            ['Driver', task?.Driver],
            ['Lifecycle', Hook ? `${Hook}${Sidecar ? ' sidecar' : ''}` : undefined],
            ['CPU', reserved && formatMhz(reserved.Cpu.CpuShares)],
            ['Memory', reserved && formatBytes(reserved.Memory.MemoryMB * BYTES_PER_MB)],
            ['Restarts', state.Restarts],
          ]}
        />
      </div>
      <DataTable
        caption={`Events of ${name}`}
        nothing="No events yet."
        rows={(state.Events ?? []).toReversed()}
        keyOf={({ Time, Type }) => `${Time} ${Type}`}
        columns={[
          { name: 'Time', show: ({ Time }) => <Moment at={msOf(Time)} /> },
          { name: 'Event', show: ({ Type }) => Type },
          { name: 'Details', show: ({ DisplayMessage }) => DisplayMessage, isProse: true },
        ]}
      />
    </Card>
  );
}
