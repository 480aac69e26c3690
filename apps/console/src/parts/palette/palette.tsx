import { Search, X } from 'lucide-preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { Modal } from './modal.js';
import type { Results } from './results.js';

const MAX_LENGTH = 128;
let loaded: typeof Results | undefined;

/** The command palette. Only its field is in the first page, so that it takes keys while the rest is loading. */
export function Palette({ onClose }: { readonly onClose: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const field = useRef<HTMLInputElement>(null);
  const [text, setText] = useState('');
  const [isEntered, setEntered] = useState(false);
  const [activeId, setActiveId] = useState<string>();
  const [List, setList] = useState(() => loaded);
  const [hasFailed, setFailed] = useState(false);
  useLayoutEffect(() => {
    import('./results.js').then(
      (module) => setList(() => (loaded = module.Results)),
      () => setFailed(true),
    );
  }, []);
  return (
    <Modal dialog={dialog} name="Command palette" class="palette" onClose={onClose}>
      <div class="palette-field">
        <Search />
        <input
          ref={field}
          role="combobox"
          aria-label="Search"
          aria-autocomplete="list"
          aria-controls="palette-results"
          aria-expanded={activeId !== undefined}
          aria-activedescendant={activeId}
          placeholder="Search by name, ID or IP address, or run an action"
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          maxLength={MAX_LENGTH}
          onInput={({ currentTarget }) => {
            setText(currentTarget.value.trim());
            setEntered(false);
          }}
          onKeyDown={(event) => {
            if (event.key !== 'Enter' || event.isComposing) return;
            // Otherwise it would also press the button that gets the focus next.
            event.preventDefault();
            setEntered(true);
          }}
        />
        <button aria-label="Close" onClick={onClose}>
          <X />
        </button>
      </div>
      {List === undefined ? (
        <p class="palette-empty" role="status">
          {hasFailed ? 'Search could not be loaded. Reload the page to try again.' : 'Loading…'}
        </p>
      ) : (
        <List
          text={text}
          field={field}
          isEntered={isEntered}
          onDeclined={() => setEntered(false)}
          onActive={setActiveId}
          close={() => {
            dialog.current?.close();
            onClose();
          }}
        />
      )}
    </Modal>
  );
}
