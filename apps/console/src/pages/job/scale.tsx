import type { TaskGroup } from '@steppe/api';
import { client } from '../../data/client.js';
import { Action, type Outcome } from '../../parts/action.js';
import { ConflictPart } from '../../parts/editor/conflict-part.js';
import { useEditor } from '../../parts/editor/use-editor.js';
import { IfAllowed } from '../../parts/if-allowed.js';
import { pathOf } from './job-key.js';
import type { JobView } from './use-job.js';

/** Changes the count of a group. */
export function Scale({ view: { of, job, rollout }, group }: { readonly view: JobView; readonly group: TaskGroup }) {
  const editor = useEditor({ kind: 'group', stored: { count: `${group.Count ?? 1}` } });
  const { count } = editor.values;
  const scale = async (): Promise<Outcome> => {
    const request = {
      Count: Number(count),
      Target: { Group: group.Name },
      Message: 'web console',
      JobModifyIndex: job.JobModifyIndex,
    };
    const { Warnings } = await editor.save(() => client.put('/v1/job/{id}/scale', of, request));
    return { text: `Scaling "${group.Name}" to ${request.Count}.`, warnings: Warnings };
  };
  const isPossible = editor.isChanged && editor.conflict === undefined && rollout === undefined;
  return (
    <IfAllowed needs={`PUT ${pathOf(of, '/scale')}`}>
      <form class="actions" onSubmit={(event) => event.preventDefault()}>
        <label>
          Count{' '}
          <input
            type="number"
            min={0}
            value={count}
            onInput={({ currentTarget }) => editor.change({ count: currentTarget.value })}
          />
        </label>
        <Action run={scale} isDisabled={!isPossible || !/^\d+$/.test(count)}>
          Scale
        </Action>
      </form>
      {editor.isChanged && rollout !== undefined ? (
        <p class="note" role="status">
          The count cannot change during a deployment. Wait for it to end, or end it with "Fail" above.
        </p>
      ) : null}
      <ConflictPart of={editor.conflict} />
    </IfAllowed>
  );
}
