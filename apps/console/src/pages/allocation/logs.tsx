import { client } from '../../data/client.js';
import { saveFile } from '../../data/save-file.js';
import { useQuery } from '../../data/use-query.js';
import { Action } from '../../parts/action.js';
import { LineView, textOf } from '../../parts/line-view.js';

/** Start of a log: enough for the last few hundred lines. */
const TAIL_BYTES = 64 * 1_024;

/** Follows the logs of tasks. */
export function Logs({ id, tasks }: { readonly id: string; readonly tasks: readonly string[] }) {
  const [{ log: task = tasks[0] ?? '', output }, change] = useQuery();
  const type = output === 'stderr' ? 'stderr' : 'stdout';
  const open = (signal: AbortSignal): AsyncIterable<string> => {
    const asked = { id, task, type, follow: true, origin: 'end', offset: TAIL_BYTES } as const;
    return textOf(client.stream('/v1/client/fs/logs/{id}', asked, { signal }));
  };
  return (
    <>
      <div class="filters">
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
        <label>
          Output{' '}
          <select
            value={type}
            onChange={({ currentTarget }) => change({ output: currentTarget.value }, { replace: true })}
          >
            <option>stdout</option>
            <option>stderr</option>
          </select>
        </label>
        <Action
          run={async () => {
            // What is shown is only the end.
            await saveFile(`${task}.${type}.txt`, '/v1/client/fs/logs/{id}', { id, task, type, plain: true });
            return undefined;
          }}
        >
          Save all
        </Action>
      </div>
      <LineView name={`${type} of ${task}`} source={`${id} ${task} ${type}`} open={open} />
    </>
  );
}
