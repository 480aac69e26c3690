import { CircleCheck, TriangleAlert } from 'lucide-preact';
import { useEffect, useState } from 'preact/hooks';

const SHOWN_MS = 8_000;

interface Toast {
  readonly id: number;
  readonly text: string;
  readonly warnings: string;
}

let lastId = 0;
let show: ((added: Toast) => void) | undefined;

/**
 * Reports a success. The message outlives the button, which often disappears with the change that it made.
 * @param warnings - a message that has any stays until the user dismisses it
 */
export function showToast(text: string, warnings = ''): void {
  lastId += 1;
  show?.({ id: lastId, text, warnings: warnings.replace(/^\d+ warnings?:/, '').trim() });
}

export function Toasts() {
  const [toasts, setToasts] = useState<readonly Toast[]>([]);
  const remove = (toast: Toast): void => setToasts((all) => all.filter((each) => each !== toast));
  useEffect(() => {
    show = (added) => {
      setToasts((all) => [...all.filter(({ text }) => text !== added.text), added]);
      if (added.warnings === '') setTimeout(() => remove(added), SHOWN_MS);
    };
  }, []);
  return (
    <div class="toasts" role="status">
      {toasts.map((toast) =>
        toast.warnings === '' ? (
          <p key={toast.id}>
            <CircleCheck />
            {toast.text}
          </p>
        ) : (
          <p key={toast.id} class="with-warnings">
            <TriangleAlert />
            <span>{`${toast.text}\n${toast.warnings}`}</span>
            <button onClick={() => remove(toast)}>Dismiss</button>
          </p>
        ),
      )}
    </div>
  );
}
