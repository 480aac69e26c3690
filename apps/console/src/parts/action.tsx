import type { LucideIcon } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { useAllowed, type Need } from '../data/use-allowed.js';
import { problemOf } from '../data/problem-of.js';
import { refreshAll } from '../data/live-query.js';
import { showToast } from './toasts.js';

interface ActionProps {
  readonly children: string;
  /** What will happen, for actions that cannot be undone or that stop something. The user confirms it. */
  readonly consequence?: ComponentChildren;
  /** Inputs below the consequence. */
  readonly fields?: ComponentChildren;
  /** @returns what has happened, for the user */
  readonly run: () => Promise<string | undefined>;
  /** A page has at most one primary action. Destructive ones stop or delete something, and only they are red. */
  readonly kind?: 'primary' | 'destructive' | undefined;
  readonly icon?: LucideIcon;
  readonly isDisabled?: boolean;
  /** The request that it sends. Users whose token does not allow it do not see the button. */
  readonly needs?: Need;
}

/** A button that performs a write and reports the result. */
export function Action({
  children,
  consequence,
  fields,
  run,
  kind,
  icon: Icon,
  isDisabled = false,
  needs,
}: ActionProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [problem, setProblem] = useState<string>();
  const [isRunning, setRunning] = useState(false);
  const isOffered = useAllowed(needs);
  const start = async (): Promise<void> => {
    dialog.current?.close();
    setRunning(true);
    setProblem(undefined);
    try {
      const text = await run();
      refreshAll();
      if (text !== undefined) showToast(text);
    } catch (error) {
      setProblem(problemOf(error));
    } finally {
      setRunning(false);
    }
  };
  if (!isOffered) return null;
  return (
    <span class="action">
      <button
        class={kind}
        disabled={isDisabled || isRunning}
        onClick={() => (consequence === undefined ? void start() : dialog.current?.showModal())}
      >
        {Icon === undefined ? null : <Icon />}
        {children}
      </button>
      {problem === undefined ? null : (
        <span class="problem" role="alert">
          {problem}
        </span>
      )}
      {consequence === undefined ? null : (
        <dialog ref={dialog} aria-label={children}>
          <h2>{children}</h2>
          <p>{consequence}</p>
          {fields === undefined ? null : <div class="stacked">{fields}</div>}
          <div class="actions">
            {/* A second press of Enter does no harm. */}
            <button type="button" autofocus={fields === undefined} onClick={() => dialog.current?.close()}>
              Cancel
            </button>
            <button type="button" class={kind ?? 'primary'} onClick={() => void start()}>
              {children}
            </button>
          </div>
        </dialog>
      )}
    </span>
  );
}
