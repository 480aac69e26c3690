import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useRef } from 'preact/hooks';
import { Card } from '../../parts/card.js';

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

/** A form above a list. It takes the focus, because the link that opens it may be far below. */
export function FormCard({ title, children }: { readonly title: string; readonly children: ComponentChildren }) {
  const form = useRef<HTMLFormElement>(null);
  useLayoutEffect(() => form.current?.querySelector<HTMLElement>('input, textarea')?.focus(), []);
  return (
    <Card title={title}>
      <form ref={form} class="stacked access-form" onSubmit={(event) => event.preventDefault()}>
        {children}
      </form>
    </Card>
  );
}
