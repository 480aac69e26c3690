import { useEffect, useState } from 'preact/hooks';
import { Link, useLocation } from 'wouter-preact';
import { useAllowed } from '../data/use-allowed.js';
import { useQuery } from '../data/use-query.js';
import { Action } from '../parts/action.js';
import { Card } from '../parts/card.js';
import { useEditor } from '../parts/editor/use-editor.js';
import { NamespaceChoice } from '../parts/namespace-choice.js';
import { Page } from '../parts/page.js';
import { writeVariable } from './variables/change-variable.js';
import { ITEMS_NOTATION, itemsOf, newRow, type Written } from './variables/items.js';
import { ItemsEditor } from './variables/items-editor.js';
import { pathProblem } from './variables/path-problem.js';
import { ReadersPart } from './variables/readers-part.js';
import { variableLink } from './variables/variable-address.js';

const EMPTY: Written = { rows: [newRow()] };

/** Creates a variable. Path and namespace are in the address, so that other pages can propose them. */
export function NewVariable() {
  const [proposed, changeQuery] = useQuery();
  const [path, setPath] = useState(proposed['path'] ?? '');
  const [namespace, setNamespace] = useState(proposed['namespace'] ?? 'default');
  const editor = useEditor({ kind: 'variable', stored: EMPTY, isNew: true, notation: ITEMS_NOTATION });
  const [isShown, setShown] = useState(true);
  const [isTaken, setTaken] = useState(false);
  const [, go] = useLocation();
  const key = { Path: path, Namespace: namespace };
  const problem = pathProblem(path);
  const isIncomplete = path === '' || path.endsWith('/');
  const isPath = !isIncomplete && problem === undefined;
  const mayWrite = useAllowed(isPath ? `Var ${namespace} ${path} write` : undefined);
  useEffect(() => setTaken(false), [path, namespace]);
  // Not with each letter: browsers refuse to change the address so often.
  const keep = (): void => changeQuery({ path, namespace }, { replace: true });
  const save = async (): Promise<undefined> => {
    const conflict = await writeVariable(key, itemsOf(editor.values), 0);
    setTaken(conflict !== undefined);
    if (conflict !== undefined) return undefined;
    editor.discard();
    go(variableLink(key));
    return undefined;
  };
  return (
    <Page title="New variable" parents={[['Variables', '/variables']]}>
      <div class="stack entry-form">
        <Card title="Location">
          <div class="form-fields">
            <NamespaceChoice chosen={namespace} choose={setNamespace} onBlur={keep} />
            <label class="double">
              Path
              <input
                autocomplete="off"
                spellcheck={false}
                placeholder="shop/database"
                value={path}
                aria-invalid={problem !== undefined}
                aria-describedby="path-note"
                onInput={({ currentTarget }) => setPath(currentTarget.value)}
                onBlur={keep}
              />
            </label>
          </div>
          <div id="path-note">
            {mayWrite ? null : <p class="problem">Your token does not allow this path.</p>}
            {problem === undefined ? null : <p class="problem">{problem}</p>}
            {isIncomplete ? (
              <p class="field-note">
                Slashes separate directories. The tasks of the job "web" can read <code>nomad/jobs/web</code> without a
                policy.
              </p>
            ) : (
              <ReadersPart of={key} />
            )}
          </div>
        </Card>
        <ItemsEditor written={editor.values} change={editor.change} isShown={isShown} show={setShown} />
        {isTaken ? (
          <p class="problem" role="alert">
            There is already a variable at this path. <Link href={variableLink(key)}>Show it</Link>
          </p>
        ) : null}
        <div class="actions">
          <Action kind="primary" run={save} isDisabled={!isPath || !mayWrite}>
            Create
          </Action>
          <Link class="button" href="/variables" onClick={editor.discard}>
            Cancel
          </Link>
        </div>
      </div>
    </Page>
  );
}
