import { ArrowDown, ArrowUp, CornerDownLeft } from 'lucide-preact';
import type { RefObject } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { useLocation } from 'wouter-preact';
import { RECENT_KEY } from '../../data/session.js';
import { counted } from '../../data/units.js';
import { shownRegion } from '../../data/use-regions.js';
import { enterOutcome } from './enter-outcome.js';
import { keyOf, type Item } from './item.js';
import { Option } from './option.js';
import { pageItems } from './page-items.js';
import { groupsOf, RANK, rankOf, type Group } from './rank.js';
import { recentIn, withRecent } from './recent.js';
import { useCommands } from './use-commands.js';
import { useSearch } from './use-search.js';

/** Time for a page to load its data and the user's permissions. */
const PATIENCE_MS = 10_000;

interface ResultsProps {
  readonly text: string;
  /** The combobox, whose arrow keys move the selection. */
  readonly field: RefObject<HTMLInputElement>;
  /** Whether the user has pressed Enter for this text, perhaps before there were results. */
  readonly isEntered: boolean;
  /** Called if Enter opens nothing. */
  readonly onDeclined: () => void;
  readonly onActive: (id: string | undefined) => void;
  readonly close: () => void;
}

/** What the palette offers before anything is typed. */
const suggestions = (commands: readonly Item[]): readonly Group[] =>
  [
    { kind: 'Recent' as const, items: recentIn(localStorage.getItem(RECENT_KEY), shownRegion) },
    ...(['This page', 'Pages', 'Actions'] as const).map((kind) => ({
      kind,
      items: commands.filter((item) => item.kind === kind),
    })),
  ].filter(({ items }) => items.length > 0);

const idOf = (index: number): string => `palette-option-${index}`;

/** The list of the command palette. */
export function Results({ text, field, isEntered, onDeclined, onActive, close }: ResultsProps) {
  const [, go] = useLocation();
  const commands = [...pageItems(), ...useCommands()];
  const { items: found, isSearching, isSlow, problem } = useSearch(text);
  const groups = text === '' ? suggestions(commands) : groupsOf([...commands, ...found], text);
  const items = groups.flatMap((group) => group.items);

  // The selection stays on its item while more results arrive.
  const [picked, setPicked] = useState<{ readonly text: string; readonly key: string }>();
  const pick = (item: Item | undefined): void => setPicked(item && { text, key: keyOf(item) });
  const pickedIndex = picked?.text === text ? items.findIndex((item) => keyOf(item) === picked.key) : -1;
  const index = Math.max(0, pickedIndex);
  const active = items[index];
  const activeId = active && idOf(index);
  useLayoutEffect(() => {
    onActive(activeId);
    document.querySelector(`#${idOf(index)}`)?.scrollIntoView({ block: 'nearest' });
  }, [activeId, text]);
  useLayoutEffect(() => {
    const input = field.current;
    const move = (event: KeyboardEvent): void => {
      if ((event.key !== 'ArrowDown' && event.key !== 'ArrowUp') || event.isComposing) return;
      event.preventDefault();
      pick(items.at((index + (event.key === 'ArrowDown' ? 1 : -1)) % items.length));
    };
    input?.addEventListener('keydown', move);
    return () => input?.removeEventListener('keydown', move);
  });

  const choose = (item: Item): void => {
    // The page is inert while the dialog is open.
    close();
    const { href, button } = item;
    if (href === undefined) return item.run?.();
    if (button !== undefined) return pressAfter(() => go(href), button);
    go(href);
    if (item.kind === 'Pages' || item.kind === 'Actions') return;
    localStorage.setItem(RECENT_KEY, withRecent(localStorage.getItem(RECENT_KEY), shownRegion, item));
  };
  const isNamed = active !== undefined && commands.includes(active) && rankOf(active, text) === RANK.exact;
  const selection = { active, isPicked: pickedIndex >= 0, isNamed, isSearching, isSlow };
  const isTypedAhead = useRef(isEntered);
  useLayoutEffect(() => {
    const outcome = enterOutcome(selection, isTypedAhead.current);
    isTypedAhead.current = isEntered && (isTypedAhead.current || outcome === 'wait');
    if (!isEntered || outcome === 'wait') return;
    onDeclined();
    if (outcome === 'choose' && active !== undefined) choose(active);
  });

  const summary = isSearching ? 'Searching…' : text === '' ? '' : counted(items.length, 'result');
  return (
    <>
      <div
        id="palette-results"
        role="listbox"
        aria-label="Results"
        hidden={items.length === 0}
        // The field keeps the focus.
        onMouseDown={(event) => event.preventDefault()}
      >
        {groups.map(({ kind, items: members, hasMore = false }) => (
          <div key={kind} role="group" aria-label={kind}>
            <div class="palette-group" aria-hidden="true">
              {kind}
              {hasMore ? <span>First {members.length} matches</span> : null}
            </div>
            {members.map((item) => (
              <Option
                key={idOf(items.indexOf(item))}
                id={idOf(items.indexOf(item))}
                item={item}
                text={text}
                isActive={item === active}
                onPoint={() => item === active || pick(item)}
                onChoose={() => choose(item)}
              />
            ))}
          </div>
        ))}
      </div>
      {items.length > 0 ? null : (
        <p class="palette-empty">
          {isSearching ? 'Searching…' : problem === undefined ? `Nothing matches "${text}".` : 'The search failed.'}
        </p>
      )}
      <div class="palette-foot">
        <span role="status" class={problem === undefined ? undefined : 'palette-problem'}>
          {problem === undefined ? summary : `Results may be missing. ${problem}`}
        </span>
        <span class="palette-keys" aria-hidden="true">
          <kbd>
            <ArrowUp />
          </kbd>
          <kbd>
            <ArrowDown />
          </kbd>{' '}
          select{' '}
          <kbd>
            <CornerDownLeft />
          </kbd>{' '}
          open
        </span>
      </div>
    </>
  );
}

const buttonNamed = (name: string): HTMLElement | undefined =>
  Array.from(document.querySelectorAll<HTMLElement>('.page-head button')).find(
    (button) => button.textContent.trim() === name && button.closest('dialog') === null,
  );

/** Navigates, and presses a button in the header of the new page once it appears. */
function pressAfter(navigate: () => void, name: string): void {
  const [from, before] = [location.pathname, buttonNamed(name)];
  navigate();
  const to = location.pathname;
  // The old page stays for a moment, and its button is for another object.
  const old = from === to ? undefined : before;
  const attempt = (): void => {
    if (location.pathname !== to) return observer.disconnect();
    const button = buttonNamed(name);
    if (button === undefined || button === old) return;
    observer.disconnect();
    button.click();
  };
  const observer = new MutationObserver(attempt);
  observer.observe(document.body, { childList: true, subtree: true });
  setTimeout(() => observer.disconnect(), PATIENCE_MS);
  attempt();
}
