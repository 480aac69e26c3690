// Asks the user before a navigation, a reload or a sign-out would end work that is not finished.
import { useLayoutEffect, useRef } from 'preact/hooks';
import { navigate } from 'wouter-preact/use-browser-location';

export const UNSAVED = 'Your changes are not saved. Discard them?';

interface Guard {
  readonly question: string;
  /** The query parameters that select the guarded part of the page. A change of any other one leaves that part open. */
  readonly queryKeys: readonly string[];
}

const guards = new Set<Guard>();

/** The browser has already moved when it reports a step in its history, so the place before that is kept here. */
let here = { url: new URL(location.href), state: history.state as unknown };

function notePlace(): void {
  here = { url: new URL(location.href), state: history.state };
}

const isEndedBy = ({ queryKeys }: Guard, to: URL): boolean =>
  to.pathname !== here.url.pathname ||
  queryKeys.some((key) => to.searchParams.get(key) !== here.url.searchParams.get(key));

/**
 * Asks whether work may be lost, if there is any.
 * @param to - where the user is going. Without it, the whole page ends
 */
export function mayLeave(to?: URL): boolean {
  const ended = [...guards].filter((guard) => to === undefined || isEndedBy(guard, to));
  if (![...new Set(ended.map(({ question }) => question))].every((question) => confirm(question))) return false;
  for (const guard of ended) guards.delete(guard);
  return true;
}

/** Navigates, unless the user wants to keep unfinished work. All navigation in the console goes through this. */
export const navigateSafely: typeof navigate = (to, options) => {
  if (mayLeave(new URL(to, location.href))) navigate(to, options);
};

// The router dispatches these events.
for (const name of ['pushState', 'replaceState']) addEventListener(name, notePlace);

// This listener precedes the router's, so that the router never sees a step that the user takes back.
addEventListener('popstate', (event) => {
  if (mayLeave(new URL(location.href))) return notePlace();
  event.stopImmediatePropagation();
  history.pushState(here.state, '', here.url);
});

addEventListener('beforeunload', (event) => {
  if (guards.size > 0) event.preventDefault();
});

/**
 * Makes the console ask a question before the calling component goes away.
 * @param question - `undefined` while there is nothing to lose
 * @param queryKeys - the query parameters that select the component
 * @returns a function that lifts the guard at once, for a navigation that precedes the next render
 */
export function useLeaveGuard(question: string | undefined, queryKeys: readonly string[] = ['tab']): () => void {
  const own = useRef<Guard>();
  const lift = (): void => void (own.current && guards.delete(own.current));
  useLayoutEffect(() => {
    own.current = question === undefined ? undefined : { question, queryKeys };
    if (own.current !== undefined) guards.add(own.current);
    return lift;
  }, [question]);
  return lift;
}
