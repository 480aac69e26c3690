import { X } from 'lucide-preact';
import { useRef } from 'preact/hooks';
import { BUILT_IN } from '../../navigation.js';
import { Modal } from './modal.js';
import { hasPlainKeys, PALETTE_KEYS, setPlainKeys } from './open.js';

type Shortcut = readonly [meaning: string, keys: readonly string[]];

const GENERAL: readonly Shortcut[] = [
  ['Command palette', PALETTE_KEYS],
  ['Search', ['/']],
  ['List the shortcuts', ['?']],
  ['Close a dialog', ['Esc']],
];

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
export function Help({ onClose }: { readonly onClose: () => void }) {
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
