import type { ComponentChildren, ComponentProps } from 'preact';
import { useId, useLayoutEffect, useRef } from 'preact/hooks';
import { Action, type Outcome } from '../../parts/action.js';
import { Card } from '../../parts/card.js';
import { ConflictPart } from '../../parts/editor/conflict-part.js';
import type { Editor } from '../../parts/editor/use-editor.js';

/** Where a token is valid. */
export const SCOPES = [
  ['local', 'local: this region'],
  ['global', 'global: all regions'],
] as const;

interface FieldProps {
  readonly label: string;
  readonly value: string;
  readonly onInput: (value: string) => void;
  /** Shown below the field. */
  readonly hint?: string;
  readonly placeholder?: string;
  /** For text of several lines. */
  readonly rows?: number;
}

/** Text with its label. */
export function Field({ label, value, onInput, hint, placeholder, rows }: FieldProps) {
  const id = useId();
  const control = {
    value,
    placeholder,
    spellcheck: false,
    'aria-describedby': hint === undefined ? undefined : id,
    onInput: ({ currentTarget }: { readonly currentTarget: { readonly value: string } }) =>
      onInput(currentTarget.value),
  };
  return (
    <div>
      <label>
        {label}
        {rows === undefined ? <input {...control} /> : <textarea rows={rows} {...control} />}
      </label>
      {hint === undefined ? null : (
        <small id={id} class="quiet">
          {hint}
        </small>
      )}
    </div>
  );
}

interface SelectProps<Value extends string> {
  readonly label: string;
  readonly value: Value;
  readonly options: readonly (readonly [value: Value, text: string])[];
  readonly onChange: (value: Value) => void;
}

export function Select<Value extends string>({ label, value, options, onChange }: SelectProps<Value>) {
  return (
    <label>
      {label}
      <select value={value} onChange={({ currentTarget }) => onChange(currentTarget.value as Value)}>
        {options.map(([each, text]) => (
          <option key={each} value={each}>
            {text}
          </option>
        ))}
      </select>
    </label>
  );
}

interface FlagProps {
  readonly label: string;
  readonly isOn: boolean;
  readonly onChange: (isOn: boolean) => void;
}

export const Flag = ({ label, isOn, onChange }: FlagProps) => (
  <label class="access-flag">
    <input type="checkbox" checked={isOn} onChange={({ currentTarget }) => onChange(currentTarget.checked)} /> {label}
  </label>
);

interface FormCardProps {
  readonly title: string;
  readonly editor: Pick<Editor<unknown>, 'conflict' | 'discard' | 'save'>;
  /** The text of the button that saves the form. */
  readonly action: string;
  readonly isComplete: boolean;
  /** What the user must confirm before the form is saved. */
  readonly consequence?: string | undefined;
  readonly write: () => Promise<Outcome>;
  readonly close: () => void;
  readonly showValue?: ComponentProps<typeof ConflictPart>['showValue'];
  readonly children: ComponentChildren;
}

/** A form above a list, with its buttons. It takes the focus, because the link that opens it may be far below. */
export function FormCard({
  title,
  editor,
  action,
  isComplete,
  consequence,
  write,
  close,
  showValue,
  children,
}: FormCardProps) {
  const form = useRef<HTMLFormElement>(null);
  useLayoutEffect(() => form.current?.querySelector<HTMLElement>('input, textarea')?.focus(), []);
  const save = async (): Promise<Outcome> => {
    const outcome = await editor.save(write);
    close();
    return outcome;
  };
  const cancel = (): void => {
    editor.discard();
    close();
  };
  return (
    <Card title={title}>
      <form ref={form} class="stacked access-form" onSubmit={(event) => event.preventDefault()}>
        {children}
        <div class="actions">
          <Action
            kind="primary"
            run={save}
            consequence={consequence}
            isDisabled={!isComplete || editor.conflict !== undefined}
          >
            {action}
          </Action>
          <button type="button" onClick={cancel}>
            Cancel
          </button>
        </div>
        {/* The conflict comes last, so that it moves no button under the pointer. */}
        <ConflictPart of={editor.conflict} {...(showValue && { showValue })} />
      </form>
    </Card>
  );
}
