import type { LucideIcon } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { useAllowed, type Need } from '../data/use-allowed.js';
import { problemOf } from '../data/problem-of.js';
import { refreshAll } from '../data/live-query.js';
import { showToast } from './toasts.js';

/** What an action has done, for the user, with the warnings that the command line would print. */
export type Outcome = string | { readonly text: string; readonly warnings: string | undefined } | undefined;

/** The first click of a double click can put the opposite action, or a confirmation, under the pointer. */
const isRepeated = ({ detail }: MouseEvent): boolean => detail > 1;

interface ActionProps {
  readonly children: string;
  /** What will happen, for actions that cannot be undone or that stop something. The user confirms it. */
  readonly consequence?: ComponentChildren;
  /** Inputs below the consequence. */
  readonly fields?: ComponentChildren;
  readonly run: () => Promise<Outcome>;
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
      const outcome = await run();
      refreshAll();
      if (typeof outcome === 'string') showToast(outcome);
      else if (outcome !== undefined) showToast(outcome.text, outcome.warnings);
    } catch (error) {
      setProblem(problemOf(error));
    } finally {
      setRunning(false);
    }
  };
  const press = (event: MouseEvent): void => {
    if (isRepeated(event)) return;
    if (consequence === undefined) void start();
    else dialog.current?.showModal();
  };
  if (!isOffered) return null;
  return (
    <span class="action">
      <button class={kind} disabled={isDisabled || isRunning} onClick={press}>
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
            <button type="button" class={kind ?? 'primary'} onClick={(event) => void (isRepeated(event) || start())}>
              {children}
            </button>
          </div>
        </dialog>
      )}
    </span>
  );
}
