import type { ComponentChildren } from 'preact';
import { useEffect, useId, useRef } from 'preact/hooks';
import { Card } from '../../parts/card.js';

interface FieldProps {
  readonly label: string;
  readonly value: string;
  readonly onInput: (value: string) => void;
  /** Shown below the field. */
  readonly hint?: string;
  readonly placeholder?: string;
}

/** A line of text with its label. */
export function Field({ label, value, onInput, hint, placeholder }: FieldProps) {
  const id = useId();
  return (
    <div>
      <label>
        {label}
        <input
          value={value}
          placeholder={placeholder}
          spellcheck={false}
          aria-describedby={hint === undefined ? undefined : id}
          onInput={({ currentTarget }) => onInput(currentTarget.value)}
        />
      </label>
      {hint === undefined ? null : (
        <small id={id} class="quiet">
          {hint}
        </small>
      )}
    </div>
  );
}

/** A form above a list. It takes the focus, because the link that opens it may be far below. */
export function FormCard({ title, children }: { readonly title: string; readonly children: ComponentChildren }) {
  const form = useRef<HTMLFormElement>(null);
  useEffect(() => form.current?.querySelector<HTMLElement>('input, textarea')?.focus(), []);
  return (
    <Card title={title}>
      <form ref={form} class="stacked access-form" onSubmit={(event) => event.preventDefault()}>
        {children}
      </form>
    </Card>
  );
}
