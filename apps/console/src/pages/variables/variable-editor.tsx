import type { Variable } from '@steppe/api';
import { useMemo, useState } from 'preact/hooks';
import { useLocation } from 'wouter-preact';
import { Action } from '../../parts/action.js';
import { ConflictPart } from '../../parts/editor/conflict-part.js';
import type { Opened } from '../../parts/editor/edited.js';
import { outdatedError, useEditor } from '../../parts/editor/use-editor.js';
import { Secret } from '../../parts/secret.js';
import { writeVariable } from './change-variable.js';
import { ITEMS_NOTATION, itemsOf, rowsOf, type Written } from './items.js';
import { ItemsEditor } from './items-editor.js';
import { ReadersPart } from './readers-part.js';
import { variableLink } from './variable-address.js';

/** Changes the items of a variable, unless somebody else has changed it in the meantime. */
export function VariableEditor({ from: variable, isDeleted }: Required<Opened<Variable>>) {
  const stored = useMemo((): Written => ({ rows: rowsOf(variable.Items ?? {}) }), [variable.ModifyIndex]);
  const editor = useEditor({ kind: 'variable', stored, isDeleted, isRecreatable: true, notation: ITEMS_NOTATION });
  const [isShown, setShown] = useState(false);
  const [, go] = useLocation();
  const leave = (): void => {
    editor.discard();
    go(variableLink(variable));
  };
  const save = async (): Promise<undefined> => {
    const conflict = await writeVariable(variable, itemsOf(editor.values), isDeleted ? 0 : variable.ModifyIndex);
    if (conflict === 'locked') throw new Error('The variable is locked. Only the lock holder can change it.');
    if (conflict !== undefined) throw outdatedError('variable');
    leave();
    return undefined;
  };
  return (
    <div class="stack entry-form">
      <ItemsEditor written={editor.values} change={editor.change} isShown={isShown} show={setShown} />
      <ReadersPart of={variable} />
      <div class="actions">
        <Action
          kind="primary"
          run={save}
          isDisabled={editor.conflict !== undefined}
          needs={`Var ${variable.Namespace} ${variable.Path} write`}
        >
          Save
        </Action>
        <button onClick={leave}>Cancel</button>
      </div>
      <ConflictPart
        of={editor.conflict}
        showKey={(key) => <code>{key}</code>}
        showValue={(text) =>
          typeof text === 'string' ? <Secret text={text} isShown={isShown} /> : <span class="quiet">no such item</span>
        }
      />
    </div>
  );
}
