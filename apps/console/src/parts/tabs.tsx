import { useEffect, useRef } from 'preact/hooks';
import { useQuery } from '../data/use-query.js';

export interface Tab {
  /** The value of `?tab=`. */
  readonly name: string;
  readonly title: string;
  readonly count?: number | undefined;
}

/** The name of the selected tab; the first one unless the address names another. */
export function useTab(tabs: readonly Tab[]): string {
  const [{ tab }] = useQuery();
  return (tabs.find(({ name }) => name === tab) ?? tabs[0])?.name ?? '';
}

/** Links to the views of a page. */
export function Tabs({ tabs }: { readonly tabs: readonly Tab[] }) {
  // The page of one tab's list means nothing in another tab.
  const [{ from: _, ...query }, change] = useQuery();
  const selected = useTab(tabs);
  const bar = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const current = bar.current?.querySelector<HTMLElement>('[aria-current]');
    // Unlike `scrollIntoView`, this leaves the page where it is.
    if (current) bar.current?.scrollTo({ left: current.offsetLeft - bar.current.clientWidth / 2 });
  }, [selected]);
  const select = (event: MouseEvent, tab: string): void => {
    // The browser opens these in another tab or window.
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    change({ tab, from: '' });
  };
  return (
    <div ref={bar} class="tabs" role="group" aria-label="Tabs">
      {tabs.map(({ name, title, count }) => (
        <a
          key={name}
          href={`${location.pathname}?${new URLSearchParams({ ...query, tab: name }).toString()}`}
          aria-current={name === selected ? 'page' : undefined}
          onClick={(event) => select(event, name)}
        >
          {title}
          {count === undefined ? null : (
            <span class="count" aria-hidden="true">
              {count}
            </span>
          )}
        </a>
      ))}
    </div>
  );
}
