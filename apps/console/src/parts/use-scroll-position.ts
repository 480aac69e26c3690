import { useEffect, useLayoutEffect } from 'preact/hooks';

/** How long the content of a page may take until its position is restored, milliseconds. */
const LOADING_MS = 10_000;
/** Events that indicate manual scrolling. */
const INPUTS = ['wheel', 'touchmove', 'keydown', 'pointerdown'] as const;

/** Where the user was on each page, by its path. */
const positions = new Map<string, number>();
let isReturn = false;
// Before the router's listener, after which the page renders at once.
addEventListener('popstate', () => {
  isReturn = true;
});

/** Scrolls to a position as soon as the page is long enough, unless the user scrolls first. @returns a function that cancels this */
function restore(position: number): () => void {
  const over = new AbortController();
  const size = new ResizeObserver(() => {
    scrollTo(0, position);
    if (Math.abs(scrollY - position) < 1) end();
  });
  const timer = setTimeout(() => end(), LOADING_MS);
  const end = (): void => {
    size.disconnect();
    clearTimeout(timer);
    over.abort();
  };
  for (const type of INPUTS) addEventListener(type, end, { signal: over.signal });
  size.observe(document.body);
  return end;
}

/** Scrolls new pages to the top, and restores the position on pages that the user returns to. */
export function useScrollPosition(path: string): void {
  useEffect(() => {
    const keep = (): void => void positions.set(location.pathname, scrollY);
    addEventListener('scroll', keep);
    // The event of a scroll comes with the next frame, by which time a click may have left the page.
    addEventListener('click', keep, true);
    return () => {
      removeEventListener('scroll', keep);
      removeEventListener('click', keep, true);
    };
  }, []);
  useLayoutEffect(() => {
    const position = isReturn ? (positions.get(location.pathname) ?? 0) : 0;
    isReturn = false;
    if (position > 0) return restore(position);
    scrollTo(0, 0);
    return undefined;
  }, [path]);
}
