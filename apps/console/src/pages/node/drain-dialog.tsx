import type { Node } from '@steppe/api';
import { readDrainWarnings } from '@steppe/api/internal';
import { useEffect, useRef, useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { counted } from '../../data/units.js';
import { Action } from '../../parts/action.js';
import { ConflictPart } from '../../parts/editor/conflict-part.js';
import { useEditor } from '../../parts/editor/use-editor.js';
import { Clipped } from './clipped.js';
import { drainMessage } from './node-status.js';

const MINUTE_NS = 60e9;
/** A year. Much more would overflow the API's nanoseconds. */
const MAX_MINUTES = 525_600;

/** The kinds of drain deadlines. */
const DEADLINES = {
  kept: 'Keep the current one',
  timed: 'After a time',
  none: 'No deadline',
  force: 'Immediately (force)',
} as const;
type DeadlineKind = keyof typeof DEADLINES;

interface DrainDialogProps {
  readonly node: Node;
  readonly title: string;
  readonly onClose: () => void;
}

function deadlineKindOf({ DrainStrategy: drain }: Node): DeadlineKind {
  if (drain === null) return 'timed';
  return drain.Deadline < 0 ? 'force' : drain.Deadline === 0 ? 'none' : 'kept';
}

const valuesOf = (node: Node) => ({
  deadline: deadlineKindOf(node),
  minutes: '60',
  includesSystemJobs: node.DrainStrategy?.IgnoreSystemJobs !== true,
  message: node.Drain ? drainMessage(node) : '',
});

/** An open dialog that starts a drain, or changes the current one. */
export function DrainDialog({ node, title, onClose }: DrainDialogProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const editor = useEditor({ kind: 'drain', stored: valuesOf(node) });
  const { deadline: kind, minutes, includesSystemJobs, message } = editor.values;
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
    const kept = node.DrainStrategy?.Deadline ?? 0;
    const Deadline = { kept, timed: Math.round(count * MINUTE_NS), none: 0, force: -1 }[kind];
    const DrainSpec = { Deadline, IgnoreSystemJobs: !includesSystemJobs };
    const { message: _, ...otherMeta } = (node.Drain ? node.LastDrain?.Meta : undefined) ?? {};
    const Meta = message.trim() === '' ? otherMeta : { ...otherMeta, message: message.trim() };
    const request = { DrainSpec, Meta, KeepDeadline: kind === 'kept' };
    await editor.save(() => client.put('/v1/node/{id}/drain', { id: node.ID, cas: node.ModifyIndex }, request));
    dialog.current?.close();
    return node.Drain ? 'Drain updated.' : 'Drain started.';
  };
  const which = `All allocations${includesSystemJobs ? '' : ', except those of system jobs,'}`;
  const leave = `${which} will leave this node, and start again where there is room.`;
  const consequence = {
    kept: `${leave} Any that remain at the current deadline will be stopped.`,
    timed: `${leave} Any that remain after ${counted(count, 'minute')} will be stopped.`,
    none: `${leave} Each follows the migrate block of its job.`,
    force: `${which} will stop immediately, regardless of their migrate blocks.`,
  }[kind];
  const kinds = Object.entries(DEADLINES).filter(
    ([each]) => each !== 'kept' || [kind, deadlineKindOf(node)].includes(each),
  );
  return (
    <dialog ref={dialog} class="drain-dialog" aria-label={title} onClose={onClose}>
      <h2>
        {title} <Clipped>{node.Name}</Clipped>
      </h2>
      <div class="stacked">
        <div class="drain-deadline">
          <label>
            Deadline
            <select
              value={kind}
              onChange={({ currentTarget }) => editor.set('deadline')(currentTarget.value as DeadlineKind)}
            >
              {kinds.map(([value, text]) => (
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
                onInput={({ currentTarget }) => editor.set('minutes')(currentTarget.value)}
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
            onInput={({ currentTarget }) => editor.set('message')(currentTarget.value)}
          />
        </label>
      </div>
      <label>
        <input
          type="checkbox"
          checked={includesSystemJobs}
          onChange={({ currentTarget }) => editor.set('includesSystemJobs')(currentTarget.checked)}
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
        <Action
          run={drain}
          kind={isForced ? 'destructive' : 'primary'}
          isDisabled={!isValid || editor.conflict !== undefined}
        >
          {title}
        </Action>
      </div>
      <ConflictPart of={editor.conflict} />
    </dialog>
  );
}
