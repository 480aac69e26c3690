import { Plus, X } from 'lucide-preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { Action } from '../../parts/action.js';
import { Card } from '../../parts/card.js';
import { CodeEditor } from '../../parts/code-editor.js';
import { itemsOf, jsonOf, newRow, rowsOf, type Row, type Written } from './items.js';

const MAX_LINES = 12;
const linesOf = (text: string): number => text.split('\n').length;

interface FieldsProps {
  readonly rows: readonly Row[];
  readonly change: (rows: readonly Row[]) => void;
  readonly isShown: boolean;
}

function Fields({ rows, change, isShown }: FieldsProps) {
  const list = useRef<HTMLUListElement>(null);
  const add = useRef<HTMLButtonElement>(null);
  const isAdded = useRef(false);
  // Before the next paint, so that no keystroke goes to the button.
  useLayoutEffect(() => {
    if (isAdded.current) list.current?.querySelector<HTMLInputElement>('li:last-child input')?.focus();
    isAdded.current = false;
  }, [rows.length]);
  const write = (row: Row): void => change(rows.map((each) => (each.id === row.id ? row : each)));
  return (
    <>
      <ul class="items" ref={list}>
        {rows.map((row, index) => (
          <li key={row.id}>
            <label>
              <span>Key</span>
              <input
                autocomplete="off"
                spellcheck={false}
                value={row.key}
                onInput={({ currentTarget }) => write({ ...row, key: currentTarget.value })}
              />
            </label>
            <label>
              <span>Value</span>
              <textarea
                autocomplete="off"
                spellcheck={false}
                class={isShown ? '' : 'masked'}
                rows={Math.min(MAX_LINES, linesOf(row.value))}
                value={row.value}
                onInput={({ currentTarget }) => write({ ...row, value: currentTarget.value })}
              />
            </label>
            <button
              type="button"
              title="Remove"
              aria-label={`Remove ${row.key || `item ${index + 1}`}`}
              onClick={() => {
                change(rows.filter(({ id }) => id !== row.id));
                // Otherwise, the focus would disappear with the button.
                add.current?.focus();
              }}
            >
              <X />
            </button>
          </li>
        ))}
      </ul>
      <button
        ref={add}
        type="button"
        onClick={() => {
          isAdded.current = true;
          change([...rows, newRow()]);
        }}
      >
        <Plus />
        Add an item
      </button>
    </>
  );
}

interface ItemsEditorProps {
  readonly written: Written;
  readonly change: (written: Written) => void;
  readonly isShown: boolean;
  readonly show: (isShown: boolean) => void;
}

/** Edits the items of a variable, in fields or as JSON. */
export function ItemsEditor({ written, change, isShown, show }: ItemsEditorProps) {
  const isJson = 'json' in written;
  // Promises, so that the button reports what is wrong with the text.
  const switchView = async (): Promise<undefined> => {
    const items = await Promise.resolve(written).then(itemsOf);
    change(isJson ? { rows: rowsOf(items) } : { json: jsonOf(items) });
    return undefined;
  };
  return (
    <Card
      title="Items"
      actions={
        <>
          {isJson ? null : (
            <button type="button" aria-pressed={isShown} onClick={() => show(!isShown)}>
              Show the values
            </button>
          )}
          <Action run={switchView}>{isJson ? 'Edit in fields' : 'Edit as JSON'}</Action>
        </>
      }
    >
      {isJson ? (
        <CodeEditor
          label="Items as a JSON object of strings"
          value={written.json}
          onChange={(json) => change({ json })}
          status="A JSON object of strings"
        />
      ) : (
        <Fields rows={written.rows} change={(rows) => change({ rows })} isShown={isShown} />
      )}
    </Card>
  );
}
