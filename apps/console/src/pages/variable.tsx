import type { Variable as VariableObject } from '@steppe/api';
import { Braces, Pencil, Trash2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Link, useLocation, useParams } from 'wouter-preact';
import { client } from '../data/client.js';
import { useLive } from '../data/use-live.js';
import { Action } from '../parts/action.js';
import { Callout } from '../parts/callout.js';
import { Card } from '../parts/card.js';
import { CopyButton } from '../parts/copy-button.js';
import { DataTable } from '../parts/data-table.js';
import { Edited } from '../parts/editor/edited.js';
import { Empty } from '../parts/empty.js';
import { IfAllowed } from '../parts/if-allowed.js';
import { Label } from '../parts/label.js';
import { Moment, msOf } from '../parts/moment.js';
import { Page } from '../parts/page.js';
import { Secret } from '../parts/secret.js';
import { Shown } from '../parts/shown.js';
import { deleteVariable } from './variables/change-variable.js';
import { jsonOf } from './variables/items.js';
import { ReadersPart } from './variables/readers-part.js';
import {
  directoriesAround,
  directoryLink,
  parentsOf,
  variableAt,
  variableLink,
  type VariableKey,
} from './variables/variable-address.js';
import { VariableEditor } from './variables/variable-editor.js';

/** The items of a variable. Their values are hidden, because others may see the screen. */
function ItemsPart({ of: { Items = {} } }: { readonly of: VariableObject }) {
  const [shown, setShown] = useState<ReadonlySet<string>>(new Set());
  const [isJson, setJson] = useState(false);
  const rows = Object.entries(Items);
  const keys = rows.map(([key]) => key);
  const areAllShown = keys.every((key) => shown.has(key));
  const toggle = (key: string): void =>
    setShown(new Set(shown.has(key) ? [...shown].filter((each) => each !== key) : [...shown, key]));
  return (
    <Card
      title="Items"
      actions={
        rows.length === 0 ? undefined : (
          <>
            {isJson ? null : (
              <button aria-pressed={areAllShown} onClick={() => setShown(new Set(areAllShown ? [] : keys))}>
                Show all values
              </button>
            )}
            <button aria-pressed={isJson} onClick={() => setJson(!isJson)}>
              Show as JSON
            </button>
            <CopyButton text={jsonOf(Items)} what="all items">
              Copy as JSON
            </CopyButton>
          </>
        )
      }
    >
      {isJson ? (
        <pre tabIndex={0}>{jsonOf(Items)}</pre>
      ) : (
        <DataTable
          caption="Items"
          nothing="This variable has no items."
          rows={rows}
          keyOf={([key]) => key}
          columns={[
            { name: 'Key', by: ([key]) => key, show: ([key]) => <code>{key}</code> },
            {
              name: 'Value',
              isProse: true,
              show: ([key, value]) => (
                <div class="item-value">
                  <Secret text={value} isShown={shown.has(key)} />
                </div>
              ),
            },
            {
              name: 'Actions',
              show: ([key, value]) => (
                <>
                  <button aria-pressed={shown.has(key)} aria-label={`Show ${key}`} onClick={() => toggle(key)}>
                    Show
                  </button>{' '}
                  <CopyButton text={value} what={key} />
                </>
              ),
            },
          ]}
        />
      )}
    </Card>
  );
}

function Lock({ of: variable }: { readonly of: VariableObject }) {
  const { Lock: lock, Path: path, Namespace: namespace } = variable;
  if (lock === undefined) return null;
  const release = async (): Promise<string> => {
    const asked = { path, namespace, 'lock-release': '' };
    await client.put('/v1/var/{path}', asked, { Path: path, Lock: { ID: lock.ID } });
    return 'Released the lock.';
  };
  return (
    <Callout tone="info" title="This variable is locked">
      <p>
        Only the lock holder can change or delete it. The lock expires if it is not renewed for twice its TTL of{' '}
        {lock.TTL}.
      </p>
      <div class="actions">
        <Action
          kind="destructive"
          needs={`Var ${namespace} ${path} write`}
          run={release}
          consequence="The lock holder is not notified, and may still be running when another acquires the lock."
        >
          Release the lock
        </Action>
      </div>
    </Callout>
  );
}

function DeleteButton({ of: variable }: { readonly of: VariableObject }) {
  const { Path, Namespace, ModifyIndex, Items = {} } = variable;
  const [, go] = useLocation();
  const count = Object.keys(Items).length;
  const run = async (): Promise<string> => {
    const conflict = await deleteVariable(variable, ModifyIndex);
    if (conflict === 'locked') throw new Error('The variable is locked. Only the lock holder can delete it.');
    if (conflict !== undefined && conflict !== 'deleted')
      throw new Error('The variable has just been modified. Review it first.');
    go(directoryLink(directoriesAround(Path).at(-1)?.directory ?? ''));
    return `Deleted the variable "${Path}".`;
  };
  return (
    <Action
      kind="destructive"
      icon={Trash2}
      needs={`Var ${Namespace} ${Path} destroy`}
      run={run}
      consequence={`The variable "${Path}" and its ${count === 1 ? 'item' : `${count} items`} will be permanently deleted. Tasks that need them can no longer read them.`}
    >
      Delete
    </Action>
  );
}

function VariableAt({ of: key, isEdited }: { readonly of: VariableKey; readonly isEdited: boolean }) {
  const { Path: path, Namespace: namespace } = key;
  const live = useLive('/v1/var/{path}', { path, namespace });
  const isGone = live.status === 404;
  return (
    <Page
      key={String(isEdited)}
      title={isEdited ? `Edit ${path}` : path}
      parents={parentsOf(path)}
      status={live.value?.Lock === undefined ? undefined : <Label status="locked" tone="info" />}
      facts={[
        ['Namespace', namespace],
        ['Created', live.value && <Moment at={msOf(live.value.CreateTime)} />],
        ['Modified', live.value && <Moment at={msOf(live.value.ModifyTime)} />],
      ]}
      actions={
        live.value === undefined || live.value.Lock !== undefined || isGone || isEdited ? undefined : (
          <>
            <DeleteButton of={live.value} />
            <IfAllowed needs={`Var ${namespace} ${path} write`}>
              <Link class="button primary" href={`${variableLink(key)}/edit`}>
                <Pencil />
                Edit
              </Link>
            </IfAllowed>
          </>
        )
      }
    >
      {isEdited ? (
        <Edited live={live}>{(opened) => <VariableEditor {...opened} />}</Edited>
      ) : isGone ? (
        <Empty icon={Braces} title="There is no variable at this path">
          <IfAllowed needs={`Var ${namespace} ${path} write`}>
            <Link class="button" href={`/variables/new?${new URLSearchParams({ path, namespace }).toString()}`}>
              Create it
            </Link>
          </IfAllowed>
        </Empty>
      ) : (
        <Shown live={live}>
          {(variable) => (
            <div class="stack variable">
              <Lock of={variable} />
              <ItemsPart of={variable} />
              <ReadersPart of={key} />
            </div>
          )}
        </Shown>
      )}
    </Page>
  );
}

/** A variable, or an editor for it. */
export function Variable() {
  const { '*': address = '' } = useParams<{ '*'?: string }>();
  const { isEdited, ...key } = variableAt(address);
  return <VariableAt key={variableLink(key)} of={key} isEdited={isEdited} />;
}
