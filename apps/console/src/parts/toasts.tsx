import { CircleCheck } from 'lucide-preact';
import { useEffect, useState } from 'preact/hooks';

const SHOWN_MS = 8_000;

interface Toast {
  readonly id: number;
  readonly text: string;
}

let lastId = 0;
let show: ((added: Toast) => void) | undefined;

/** Reports a success. The message outlives the button, which often disappears with the change that it made. */
export function showToast(text: string): void {
  lastId += 1;
  show?.({ id: lastId, text });
}

export function Toasts() {
  const [toasts, setToasts] = useState<readonly Toast[]>([]);
  useEffect(() => {
    show = (added) => {
      setToasts((all) => [...all.filter(({ text }) => text !== added.text), added]);
      setTimeout(() => setToasts((all) => all.filter((each) => each !== added)), SHOWN_MS);
    };
  }, []);
  return (
    <div class="toasts" role="status">
      {toasts.map(({ id, text }) => (
        <p key={id}>
          <CircleCheck />
          {text}
        </p>
      ))}
    </div>
  );
}
