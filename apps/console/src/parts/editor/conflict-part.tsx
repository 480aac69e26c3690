import type { ComponentChildren } from 'preact';
import { capitalized } from '../../data/message-text.js';
import { Callout } from '../callout.js';
import { DataTable } from '../data-table.js';
import type { Difference } from './entries.js';
import type { Conflict } from './use-editor.js';

interface ConflictProps {
  readonly of: Conflict | undefined;
  /** Shows the name of a field. By default, `tokenScope` becomes "Token scope". */
  readonly showKey?: (key: string) => ComponentChildren;
  readonly showValue?: (value: Difference['before'], key: string) => ComponentChildren;
}

const inWords = (key: string): string =>
  capitalized(key.replaceAll(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`));

export const plainValue = (value: Difference['before']): ComponentChildren => (
  <span class="conflict-value">{typeof value === 'boolean' ? (value ? 'yes' : 'no') : value || '–'}</span>
);

/** Says that somebody else has changed the object of a form, and lets the user choose a version. */
export function ConflictPart({ of: conflict, showKey = inWords, showValue = plainValue }: ConflictProps) {
  if (conflict === undefined) return null;
  const { kind, isDeleted, differences, keepYours, takeTheirs, merge } = conflict;
  const choices = [
    [merge, 'Apply your changes to theirs'],
    [takeTheirs, 'Take theirs'],
    [keepYours, 'Keep yours'],
  ] as const;
  const title = `Someone else has ${isDeleted ? 'deleted' : 'changed'} this ${kind}`;
  return (
    <Callout tone="warning" title={<span role="alert">{title}</span>}>
      <p>
        Your changes are not saved.
        {isDeleted || merge !== undefined ? '' : ' Keeping yours undoes their change of the same fields.'}
      </p>
      {differences.length === 0 ? null : (
        <DataTable<Difference>
          caption="Differences"
          nothing="Both have the same values."
          rows={differences}
          keyOf={({ key }) => key}
          columns={[
            { name: 'Field', show: ({ key }) => showKey(key) },
            { name: 'Theirs', isProse: true, show: ({ key, before }) => showValue(before, key) },
            { name: 'Yours', isProse: true, show: ({ key, after }) => showValue(after, key) },
          ]}
        />
      )}
      <div class="actions">
        {choices.map(
          ([choose, text]) =>
            choose && (
              <button key={text} type="button" onClick={choose}>
                {text}
              </button>
            ),
        )}
      </div>
    </Callout>
  );
}
