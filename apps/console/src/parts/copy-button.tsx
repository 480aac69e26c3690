import { useEffect, useState } from 'preact/hooks';

const SHOWN_MS = 2_000;

/** Copies a string, also on pages without HTTPS, where the Clipboard API is unavailable. */
async function copy(text: string, near: HTMLElement): Promise<void> {
  // Absent without HTTPS, whatever the types say.
  const clipboard = navigator.clipboard as Clipboard | undefined;
  if (clipboard !== undefined) return clipboard.writeText(text);
  const field = document.createElement('textarea');
  field.className = 'unseen';
  field.value = text;
  near.append(field);
  field.select();
  const isCopied = document.execCommand('copy');
  field.remove();
  near.focus();
  if (!isCopied) throw new Error('The browser denied access to the clipboard');
}

interface CopyButtonProps {
  readonly text: string;
  /** What is copied, for screen readers. */
  readonly what: string;
  readonly children?: string;
}

/** Copies a string without showing it. */
export function CopyButton({ text, what, children = 'Copy' }: CopyButtonProps) {
  const [outcome, setOutcome] = useState('');
  useEffect(() => {
    if (outcome === '') return;
    const timer = setTimeout(() => setOutcome(''), SHOWN_MS);
    return () => clearTimeout(timer);
  }, [outcome]);
  const press = (near: HTMLElement): void =>
    void copy(text, near).then(
      () => setOutcome('Copied'),
      () => setOutcome('Not allowed by the browser'),
    );
  return (
    <>
      <button type="button" aria-label={`${children} ${what}`} onClick={({ currentTarget }) => press(currentTarget)}>
        {children}
      </button>{' '}
      <span class="quiet" role="status">
        {outcome}
      </span>
    </>
  );
}
