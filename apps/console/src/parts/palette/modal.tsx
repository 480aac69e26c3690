import type { ComponentChildren, RefObject } from 'preact';
import { useLayoutEffect } from 'preact/hooks';

interface ModalProps {
  readonly dialog: RefObject<HTMLDialogElement>;
  readonly name: string;
  readonly class: string;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/** A dialog that is open while it is rendered. It takes the focus before the next key arrives, and gives it back. */
export function Modal({ dialog, name, class: className, onClose, children }: ModalProps) {
  useLayoutEffect(() => {
    const element = dialog.current;
    element?.showModal();
    return () => element?.close();
  }, []);
  return (
    <dialog
      ref={dialog}
      class={className}
      aria-label={name}
      // `close` is dispatched with a delay, during which the user may already open the next dialog.
      onCancel={onClose}
      onClose={({ currentTarget }) => currentTarget.isConnected && onClose()}
      // Its content covers it, so only the backdrop has it as the target.
      onMouseDown={({ target, currentTarget }) => target === currentTarget && onClose()}
    >
      {children}
    </dialog>
  );
}
