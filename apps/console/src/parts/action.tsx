import type { ComponentChildren } from 'preact';
import { useRef, useState } from 'preact/hooks';
import type { Need } from '../data/use-allowed.js';
import { useAllowed } from '../data/use-allowed.js';
import { problemOf, refreshAll } from '../data/use-live.js';

interface ActionProps {
  readonly children: string;
  /** What will happen, for actions that cannot be undone or that stop something. The user confirms it. */
  readonly consequence?: ComponentChildren;
  /** @returns what has happened, for the user */
  readonly run: () => Promise<string | undefined>;
  readonly isDisabled?: boolean;
  /** The request that it sends. Users whose token does not allow it do not see the button. */
  readonly needs?: Need;
}

/** A button that performs a write and reports the result. */
export function Action({ children, consequence, run, isDisabled = false, needs }: ActionProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [outcome, setOutcome] = useState<{ readonly text: string; readonly isProblem: boolean }>();
  const [isRunning, setRunning] = useState(false);
  const isOffered = useAllowed(needs);
  const start = async (): Promise<void> => {
    dialog.current?.close();
    setRunning(true);
    setOutcome(undefined);
    try {
      const text = await run();
      refreshAll();
      if (text !== undefined) setOutcome({ text, isProblem: false });
    } catch (error) {
      setOutcome({ text: problemOf(error), isProblem: true });
    } finally {
      setRunning(false);
    }
  };
  if (!isOffered) return null;
  return (
    <span class="action">
      <button
        class={consequence === undefined ? '' : 'careful'}
        disabled={isDisabled || isRunning}
        onClick={() => (consequence === undefined ? void start() : dialog.current?.showModal())}
      >
        {children}
      </button>
      {outcome === undefined ? null : (
        <span class={outcome.isProblem ? 'problem' : 'done'} role={outcome.isProblem ? 'alert' : 'status'}>
          {outcome.text}
        </span>
      )}
      {consequence === undefined ? null : (
        <dialog ref={dialog} aria-label={children}>
          <p>{consequence}</p>
          <div class="actions">
            <button class="careful" onClick={() => void start()}>
              {children}
            </button>
            {/* A second press of Enter does no harm. */}
            <button autofocus onClick={() => dialog.current?.close()}>
              Cancel
            </button>
          </div>
        </dialog>
      )}
    </span>
  );
}
