import type { Variable } from '@steppe/api';
import { Callout } from '../../parts/callout.js';
import { DataTable } from '../../parts/data-table.js';
import { Moment, msOf } from '../../parts/moment.js';
import { Secret } from '../../parts/secret.js';
import type { Draft } from './drafts.js';
import { differences, itemsOf, rebased, rowsOf, type Difference, type Items } from './items.js';

/** The items of a draft; `undefined` while they cannot be stored. */
export function validItems({ written }: Draft): Items | undefined {
  try {
    return itemsOf(written);
  } catch {
    return undefined;
  }
}

export const draftOf = ({ Items: items = {}, ModifyIndex: index }: Pick<Variable, 'Items' | 'ModifyIndex'>): Draft => ({
  written: { rows: rowsOf(items) },
  items,
  index,
});

interface ConflictProps {
  readonly draft: Draft;
  readonly theirs: Variable | 'deleted';
  readonly change: (draft: Draft) => void;
  readonly isShown: boolean;
}

/** Says that somebody else has changed the variable, and lets the user choose a version. */
export function ConflictPart({ draft, theirs, change, isShown }: ConflictProps) {
  const isGone = theirs === 'deleted';
  const theirDraft = draftOf(isGone ? { ModifyIndex: 0 } : theirs);
  const { items, index } = theirDraft;
  const mine = validItems(draft);
  const show = (text: string | undefined) =>
    text === undefined ? <span class="quiet">no such item</span> : <Secret text={text} isShown={isShown} />;
  return (
    <Callout
      tone="warning"
      title={<span role="alert">Someone else has {isGone ? 'deleted' : 'changed'} this variable</span>}
    >
      <p>
        {isGone ? null : (
          <>
            It was saved <Moment at={msOf(theirs.ModifyTime)} />.{' '}
          </>
        )}
        Your changes are not saved. Choose which version to keep.
      </p>
      {isGone || mine === undefined ? null : (
        <DataTable<Difference>
          caption="Differences"
          nothing="Both have the same items."
          rows={differences(items, mine)}
          keyOf={({ key }) => key}
          columns={[
            { name: 'Key', show: ({ key }) => <code>{key}</code> },
            { name: 'Theirs', isProse: true, show: ({ before }) => show(before) },
            { name: 'Yours', isProse: true, show: ({ after }) => show(after) },
          ]}
        />
      )}
      <div class="actions">
        <button type="button" onClick={() => change({ ...draft, items, index })}>
          Keep yours
        </button>
        {isGone ? null : (
          <button type="button" onClick={() => change(theirDraft)}>
            Take theirs
          </button>
        )}
        {isGone || mine === undefined ? null : (
          <button
            type="button"
            onClick={() =>
              change({ ...theirDraft, written: { rows: rowsOf(rebased(differences(draft.items, mine), items)) } })
            }
          >
            Apply your changes to theirs
          </button>
        )}
      </div>
    </Callout>
  );
}
