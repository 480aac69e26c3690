import { X } from 'lucide-preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { useLocation } from 'wouter-preact';
import { BUILT_IN } from '../../navigation.js';
import { intentOf } from './keys.js';
import { Modal } from './modal.js';
import { hasPlainKeys, onOverlay, PALETTE_KEYS, setPlainKeys, type Overlay } from './open.js';
import { Palette } from './palette.js';

const FIELDS = 'input:not([type=checkbox], [type=radio]), textarea, select, [role=textbox]';

type Shortcut = readonly [meaning: string, keys: readonly string[]];

const GENERAL: readonly Shortcut[] = [
  ['Command palette', PALETTE_KEYS],
  ['Search', ['/']],
  ['List the shortcuts', ['?']],
  ['Close a dialog', ['Esc']],
];

function isTyping(event: KeyboardEvent): boolean {
  // An editor may be in a shadow root, which hides the real target.
  const [target] = event.composedPath();
  return target instanceof HTMLElement && (target.isContentEditable || target.matches(FIELDS));
}

/** Handles the keyboard shortcuts, and shows the dialogs that they open. */
export function Shortcuts() {
  const [overlay, setOverlay] = useState<Overlay>();
  const [path, go] = useLocation();
  useLayoutEffect(() => onOverlay(setOverlay), []);
  useLayoutEffect(() => {
    let begunAt: number | undefined;
    const press = (event: KeyboardEvent): void => {
      // Terminals and editors keep the keys that they use, such as Ctrl-K. Autofill sends events without a key.
      if (event.defaultPrevented || event.isComposing || event.repeat || !event.key) return;
      // Some layouts need AltGr for a slash, and Windows reports it as Ctrl and Alt.
      const isAltGr = event.getModifierState('AltGraph');
      const hasCommand = (event.ctrlKey || event.metaKey) && !isAltGr;
      if ((event.altKey && !isAltGr) || (hasCommand ? event.shiftKey : !hasPlainKeys())) return;
      const sinceGoMs = begunAt === undefined ? undefined : event.timeStamp - begunAt;
      const intent = intentOf({ key: event.key, hasCommand, isTyping: isTyping(event), sinceGoMs });
      begunAt = intent === 'begin' ? event.timeStamp : undefined;
      if (intent === undefined || intent === 'begin') return;
      // A confirmation has to be answered first.
      if (document.querySelector('dialog:modal:not(.palette, .help)') !== null) return;
      if (intent === 'go') {
        const section = BUILT_IN.find(({ key }) => key === event.key);
        if (section === undefined) return;
        setOverlay(undefined);
        go(section.href);
      } else setOverlay((shown) => (shown === intent ? undefined : intent));
      event.preventDefault();
    };
    addEventListener('keydown', press);
    return () => removeEventListener('keydown', press);
  }, []);
  // The Back button leaves the page whose actions the palette lists.
  useLayoutEffect(() => setOverlay(undefined), [path]);
  const close = (): void => setOverlay((shown) => (shown === overlay ? undefined : shown));
  return overlay === 'palette' ? <Palette onClose={close} /> : overlay === 'help' ? <Help onClose={close} /> : null;
}

const List = ({ of: shortcuts }: { readonly of: readonly Shortcut[] }) => (
  <dl>
    {shortcuts.map(([meaning, keys]) => (
      <div key={meaning}>
        <dt>{meaning}</dt>
        <dd>
          {keys.map((key) => (
            <kbd key={key}>{key}</kbd>
          ))}
        </dd>
      </div>
    ))}
  </dl>
);

/** The list of keyboard shortcuts. */
function Help({ onClose }: { readonly onClose: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  return (
    <Modal dialog={dialog} name="Keyboard shortcuts" class="help" onClose={onClose}>
      <div>
        <div class="card-head">
          <h2>Keyboard shortcuts</h2>
          <button aria-label="Close" onClick={onClose}>
            <X />
          </button>
        </div>
        <List of={GENERAL} />
        <h3>Go to</h3>
        <List of={BUILT_IN.flatMap(({ title, key }) => (key === undefined ? [] : [[title, ['g', key]] as const]))} />
        <label>
          <input
            type="checkbox"
            defaultChecked={hasPlainKeys()}
            onChange={({ currentTarget }) => setPlainKeys(currentTarget.checked)}
          />{' '}
          Enable the shortcuts without {PALETTE_KEYS[0]}
        </label>
      </div>
    </Modal>
  );
}
