import type { Variable } from '@steppe/api';
import { useEffect, useState } from 'preact/hooks';
import { Link, useLocation } from 'wouter-preact';
import { Action } from '../../parts/action.js';
import { writeVariable } from './change-variable.js';
import { ConflictPart, draftOf, validItems } from './conflict-part.js';
import { draftAt, dropDraft, keepDraft, type Draft } from './drafts.js';
import { differences, itemsOf } from './items.js';
import { ItemsEditor } from './items-editor.js';
import { ReadersPart } from './readers-part.js';
import { variableLink } from './variable-address.js';

type Current = Variable | 'deleted';

interface VariableEditorProps {
  /** The variable when the user began. */
  readonly of: Variable;
  /** The variable as it is now. */
  readonly now: Current;
}

const indexOf = (current: Current): number => (current === 'deleted' ? 0 : current.ModifyIndex);

/** Whether somebody else has changed what the user edits. Identical changes do not conflict. */
function isConflict(draft: Draft, current: Current): boolean {
  if (indexOf(current) === draft.index) return false;
  const mine = validItems(draft);
  return current === 'deleted' || mine === undefined || differences(current.Items ?? {}, mine).length > 0;
}

/** Changes the items of a variable, unless somebody else has changed it in the meantime. */
export function VariableEditor({ of: variable, now }: VariableEditorProps) {
  const address = variableLink(variable);
  const [draft, setDraft] = useState(() => draftAt(address) ?? draftOf(variable));
  const [isShown, setShown] = useState(false);
  /** The conflicting version from a rejected write, which may be newer than the page's. */
  const [told, setTold] = useState<Current>();
  useEffect(() => setTold(undefined), [indexOf(now)]);
  const [, go] = useLocation();
  const newest = told ?? now;
  const hasConflict = isConflict(draft, newest);
  const change = (next: Draft): void => {
    setDraft(next);
    keepDraft(address, next);
  };
  const leave = (): void => {
    dropDraft(address);
    go(address);
  };
  const save = async (): Promise<undefined> => {
    const conflict = await writeVariable(variable, itemsOf(draft.written), draft.index);
    if (conflict === 'locked') throw new Error('The variable is locked. Only the lock holder can change it.');
    if (conflict === undefined || !isConflict(draft, conflict)) leave();
    else setTold(conflict);
    return undefined;
  };
  return (
    <div class="stack entry-form">
      <ItemsEditor
        written={draft.written}
        change={(written) => change({ ...draft, written })}
        isShown={isShown}
        show={setShown}
      />
      {/* Beside the button that it concerns, and where it does not move the fields while somebody types. */}
      {hasConflict ? <ConflictPart draft={draft} theirs={newest} change={change} isShown={isShown} /> : null}
      <ReadersPart of={variable} />
      <div class="actions">
        <Action
          kind="primary"
          run={save}
          isDisabled={hasConflict}
          needs={`Var ${variable.Namespace} ${variable.Path} write`}
        >
          Save
        </Action>
        <Link class="button" href={address} onClick={() => dropDraft(address)}>
          Cancel
        </Link>
      </div>
    </div>
  );
}
