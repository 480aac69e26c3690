import type { Allocation } from '@steppe/api';
import { Download } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { saveFile } from '../../data/save-file.js';
import { useQuery } from '../../data/use-query.js';
import { Action } from '../../parts/action.js';
import { allocationStatus } from '../../parts/allocation-columns.js';
import { Card } from '../../parts/card.js';
import { IfAllowed } from '../../parts/if-allowed.js';
import { TaskLogs } from '../../parts/logs/task-logs.js';

/** Follows the logs of one task: at first, of the one that has a problem. */
export function Logs({ of: allocation }: { readonly of: Allocation }) {
  const { ID: id, Namespace, TaskStates } = allocation;
  const tasks = Object.keys(TaskStates ?? {});
  const [{ log, output }, change] = useQuery();
  const [suspect] = useState(allocationStatus(allocation).problem?.Task);
  const task = [log, suspect].find((name) => name !== undefined && tasks.includes(name)) ?? tasks[0];
  // The view has only the end.
  const save = async (type: string): Promise<undefined> => {
    await saveFile(`${task}.${type}.txt`, '/v1/client/fs/logs/{id}', { id, task, type, plain: true });
    return undefined;
  };
  const downloads = (
    <IfAllowed needs={`NsOpAnyOf ${Namespace} read-logs read-fs`}>
      {['stdout', 'stderr'].map((type) => (
        <Action key={type} icon={Download} run={() => save(type)}>{`Download ${type}`}</Action>
      ))}
    </IfAllowed>
  );
  return (
    <Card title="Logs" actions={task === undefined ? undefined : downloads}>
      <TaskLogs
        name={`Logs of ${task ?? 'the allocation'}`}
        view={`${id} ${task}`}
        sources={task === undefined ? [] : [{ allocation, task }]}
        nothing="No task has started yet."
        filters={
          task === undefined ? null : (
            <label>
              Task{' '}
              <select
                value={task}
                onChange={({ currentTarget }) => change({ log: currentTarget.value }, { replace: true })}
              >
                {tasks.map((name) => (
                  <option key={name}>{name}</option>
                ))}
              </select>
            </label>
          )
        }
      >
        {output === 'stdout' || output === 'stderr' ? null : (
          <p class="line-help">
            Logs have no timestamps. Earlier stdout comes before earlier stderr, and new output follows in order of
            arrival.
          </p>
        )}
      </TaskLogs>
    </Card>
  );
}
