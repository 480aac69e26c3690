import type { Node } from '@steppe/api';
import { readDrainWarnings } from '@steppe/api/internal';
import { useEffect, useRef, useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { counted } from '../../data/units.js';
import { Action } from '../../parts/action.js';
import { Clipped } from './clipped.js';
import { drainMessage } from './node-status.js';

const MINUTE_NS = 60e9;
/** A year. Much more would overflow the API's nanoseconds. */
const MAX_MINUTES = 525_600;

/** The kinds of drain deadlines. */
const DEADLINES = { timed: 'After a time', none: 'No deadline', force: 'Immediately (force)' } as const;
type DeadlineKind = keyof typeof DEADLINES;

interface DrainDialogProps {
  readonly node: Node;
  readonly title: string;
  readonly onClose: () => void;
}

/** An open dialog that starts a drain, or changes the current one. */
export function DrainDialog({ node, title, onClose }: DrainDialogProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [kind, setKind] = useState<DeadlineKind>('timed');
  const [minutes, setMinutes] = useState('60');
  const [withSystemJobs, setWithSystemJobs] = useState(node.DrainStrategy?.IgnoreSystemJobs !== true);
  const [message, setMessage] = useState(node.Drain ? drainMessage(node) : '');
  useEffect(() => dialog.current?.showModal(), []);
  const [warnings, setWarnings] = useState<readonly string[]>([]);
  const isForced = kind === 'force';
  useEffect(() => {
    let isCurrent = true;
    void readDrainWarnings(client, node.ID, { isForced }).then(
      (found) => isCurrent && setWarnings(found),
      () => undefined,
    );
    return () => void (isCurrent = false);
  }, [node.ID, isForced]);
  const count = Number(minutes);
  const isValid = kind !== 'timed' || (count > 0 && count <= MAX_MINUTES);
  const drain = async (): Promise<string> => {
    const Deadline = { timed: Math.round(count * MINUTE_NS), none: 0, force: -1 }[kind];
    const DrainSpec = { Deadline, IgnoreSystemJobs: !withSystemJobs };
    const Meta = message.trim() === '' ? {} : { message: message.trim() };
    await client.put('/v1/node/{id}/drain', { id: node.ID }, { DrainSpec, Meta });
    dialog.current?.close();
    return node.Drain ? 'Drain updated.' : 'Drain started.';
  };
  const which = `All allocations${withSystemJobs ? '' : ', except those of system jobs,'}`;
  const consequence = {
    timed: `${which} will migrate to other nodes. Any that remain after ${counted(count, 'minute')} will be stopped.`,
    none: `${which} will migrate to other nodes. Each follows the migrate block of its job.`,
    force: `${which} will stop immediately, regardless of their migrate blocks.`,
  }[kind];
  return (
    <dialog ref={dialog} class="drain-dialog" aria-label={title} onClose={onClose}>
      <h2>
        {title} <Clipped>{node.Name}</Clipped>
      </h2>
      <div class="stacked">
        <div class="drain-deadline">
          <label>
            Deadline
            <select value={kind} onChange={({ currentTarget }) => setKind(currentTarget.value as DeadlineKind)}>
              {Object.entries(DEADLINES).map(([value, text]) => (
                <option key={value} value={value}>
                  {text}
                </option>
              ))}
            </select>
          </label>
          {kind === 'timed' ? (
            <label>
              Minutes
              <input
                type="number"
                min={1}
                max={MAX_MINUTES}
                value={minutes}
                aria-invalid={!isValid}
                onInput={({ currentTarget }) => setMinutes(currentTarget.value)}
              />
            </label>
          ) : null}
        </div>
        <label>
          Message (optional)
          <input
            value={message}
            maxLength={200}
            placeholder="Why the node is drained"
            onInput={({ currentTarget }) => setMessage(currentTarget.value)}
          />
        </label>
      </div>
      <label>
        <input
          type="checkbox"
          checked={withSystemJobs}
          onChange={({ currentTarget }) => setWithSystemJobs(currentTarget.checked)}
        />{' '}
        Include system jobs
      </label>
      <p class={isValid ? undefined : 'problem'} aria-live="polite">
        {isValid ? consequence : 'The deadline must be a positive number of minutes, at most a year.'}
      </p>
      {warnings.map((text) => (
        <p key={text} class="problem" role="alert">
          {text}
        </p>
      ))}
      <div class="actions">
        <button type="button" onClick={() => dialog.current?.close()}>
          Cancel
        </button>
        <Action run={drain} kind={isForced ? 'destructive' : 'primary'} isDisabled={!isValid}>
          {title}
        </Action>
      </div>
    </dialog>
  );
}
