import type { ReplyAt } from '@steppe/api';
import { ifUnchanged } from '@steppe/api/internal';
import { client } from '../../data/client.js';
import { useLive } from '../../data/use-live.js';
import { Action } from '../../parts/action.js';
import { ConflictPart } from '../../parts/editor/conflict-part.js';
import { useEditor } from '../../parts/editor/use-editor.js';
import { Shown } from '../../parts/shown.js';
import type { Target } from './target.js';

const PATH = '/v1/agent/schedulers/config';

interface SchedulersProps {
  readonly target: Target;
  /** The number of CPUs of its machine. It runs no more workers than that. */
  readonly cpus: number | undefined;
}

/** A server's scheduler workers. */
export function Schedulers(props: SchedulersProps) {
  return <Shown live={useLive(PATH, props.target)}>{(config) => <WorkersForm {...props} config={config} />}</Shown>;
}

function WorkersForm({ target, cpus, config }: SchedulersProps & { readonly config: ReplyAt<'get', typeof PATH> }) {
  const editor = useEditor({
    kind: 'setting',
    stored: { workers: `${config.num_schedulers}` },
    queryKeys: ['tab', 'of'],
  });
  const { workers } = editor.values;
  const isValid = /^\d+$/.test(workers) && Number(workers) <= (cpus ?? Infinity);
  const change = async (): Promise<string> => {
    const body = { num_schedulers: Number(workers), enabled_schedulers: config.enabled_schedulers };
    const query = { ...target, ...ifUnchanged({ Hash: config.hash }) };
    const { num_schedulers: now } = await editor.save(() => client.put(PATH, query, body));
    return now === 1 ? '1 worker is running.' : `${now} workers are running.`;
  };
  return (
    <>
      <form class="filters" onSubmit={(event) => event.preventDefault()}>
        <label>
          Workers{' '}
          <input
            type="number"
            min={0}
            {...(cpus === undefined ? {} : { max: cpus })}
            value={workers}
            onInput={({ currentTarget }) => editor.change({ workers: currentTarget.value })}
          />
        </label>
        <Action
          needs={`PUT ${PATH}`}
          isDisabled={!editor.isChanged || !isValid || editor.conflict !== undefined}
          run={change}
        >
          Change
        </Action>
        <span class="quiet">
          {cpus === undefined ? '' : `At most ${cpus}, one for each CPU. `}They process evaluations of the types{' '}
          {config.enabled_schedulers.join(', ')}. A change lasts until the agent restarts. To keep it, set{' '}
          <code>server.num_schedulers</code>.
        </span>
      </form>
      <ConflictPart of={editor.conflict} />
    </>
  );
}
