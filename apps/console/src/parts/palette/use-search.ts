import { useEffect, useMemo, useState } from 'preact/hooks';
import { hasAcl } from '../../data/use-allowed.js';
import { problemOf } from '../../data/problem-of.js';
import { ACL_SOURCES, CLUSTER_SOURCES, nodes } from './cluster-sources.js';
import type { Item } from './item.js';
import { hasStatus, type Query, type Source } from './source.js';
import { jobs, WORK_SOURCES } from './work-sources.js';

/** The buttons that begin a command, each with the objects on whose page it is. */
const VERBS: readonly (readonly [button: string, objects: Source])[] = [
  ['Stop', jobs],
  ['Drain', nodes],
];

/** Finds actions on other pages, such as `stop web`. A verb alone offers the first objects. */
const actions: Source = async (query) => {
  const [, verb = '', name = ''] = /^(\S+)\s*(.*)/.exec(query.text) ?? [];
  const [button, objects] = VERBS.find(([each]) => each.toLowerCase() === verb.toLowerCase()) ?? [];
  if (button === undefined || objects === undefined) return [];
  const found = await objects({ ...query, text: name });
  return found
    .filter(({ isPast }) => isPast !== true)
    .map(({ title, details = [], status, href = '' }): Item => {
      const isDestructive = button === 'Stop';
      return { kind: 'Actions', title: `${button} ${title}`, details, status, href, button, isDestructive };
    });
};

const SOURCES = [actions, ...WORK_SOURCES, ...CLUSTER_SOURCES, ...(hasAcl ? ACL_SOURCES : [])];
const MIN_LENGTH = 2;
const DEBOUNCE_MS = 150;
/** When a search begins to count as slow, and when it is given up. */
const SLOW_MS = 2_000;
const TIMEOUT_MS = 20_000;

export interface Search {
  /** Until a source has answered, these include its items for the previous text. */
  readonly items: readonly Item[];
  readonly isSearching: boolean;
  readonly isSlow: boolean;
  /** Why results may be missing. */
  readonly problem: string | undefined;
}

interface Progress {
  readonly text: string;
  readonly isDone?: boolean;
  readonly isSlow?: boolean;
  readonly problem?: string;
}

/** What the searches of an open palette share. */
function newSession() {
  const over = new AbortController();
  const lists = new Map<string, Promise<unknown>>();
  const once: Query['once'] = <T>(name: string, read: (signal: AbortSignal) => Promise<T>) => {
    const list =
      lists.get(name) ??
      read(over.signal).catch((error: unknown) => {
        lists.delete(name);
        throw error;
      });
    lists.set(name, list);
    return list as Promise<T>;
  };
  return { over, once, denied: new Set<Source>() };
}

/** Searches the region for a text, once the user pauses. Kinds that the token may not read are left out. */
export function useSearch(text: string): Search {
  const { over, once, denied } = useMemo(newSession, []);
  const [found, setFound] = useState<ReadonlyMap<Source, readonly Item[]>>(new Map());
  const [progress, setProgress] = useState<Progress>({ text: '' });
  const isLongEnough = text.length >= MIN_LENGTH;
  useEffect(() => () => over.abort(), []);
  useEffect(() => {
    setProgress({ text });
    if (!isLongEnough) return undefined;
    const attempt = new AbortController();
    const { signal } = attempt;
    const report = (change: Partial<Progress>): void => {
      if (!signal.aborted) setProgress((last) => ({ ...last, ...change }));
    };
    const ask = async (source: Source): Promise<void> => {
      const items = await source({ text, signal, once }).catch((error: unknown) => {
        if (hasStatus(error, 403)) denied.add(source);
        else report({ problem: problemOf(error) });
        return [];
      });
      if (!signal.aborted) setFound((last) => new Map(last).set(source, items));
    };
    const giveUp = (): void => {
      report({ isDone: true, problem: 'The agent is not responding.' });
      attempt.abort();
    };
    const deadline = setTimeout(giveUp, TIMEOUT_MS);
    const search = async (): Promise<void> => {
      await Promise.all(SOURCES.filter((source) => !denied.has(source)).map(ask));
      clearTimeout(deadline);
      report({ isDone: true });
    };
    const timers = [
      deadline,
      setTimeout(() => void search(), DEBOUNCE_MS),
      setTimeout(() => report({ isSlow: true }), SLOW_MS),
    ];
    return () => {
      attempt.abort();
      for (const timer of timers) clearTimeout(timer);
    };
  }, [text]);
  const items = useMemo(() => (isLongEnough ? [...found.values()].flat() : []), [found, isLongEnough]);
  const { isDone = false, isSlow = false, problem }: Progress = progress.text === text ? progress : { text };
  return { items, isSearching: isLongEnough && !isDone, isSlow, problem };
}
