import type { ConsoleEntry } from '@steppe/api';
import { useEffect, useState } from 'preact/hooks';
import { client } from './client.js';
import { onSession } from './session.js';
import type { Live } from './live-query.js';
import { failureOf } from './problem-of.js';

/** Whether the agent has any entries. It embeds this in the HTML, which saves most users a request. */
const hasEntries = document.documentElement.dataset['entries'] === 'on';

type Entries = Live<readonly ConsoleEntry[]>;

/** Cached until the token changes, because the entries of a running agent do not. */
let answer: Promise<Entries> | undefined;
onSession(() => (answer = undefined));

const read = (): Promise<Entries> =>
  client.get('/v1/agent/console').then(
    (value) => ({ value }),
    (error: unknown) => {
      answer = undefined;
      return { value: undefined, ...failureOf(error) };
    },
  );

/** The contributed links and pages that the user may see. @param retryKey - a failed read is repeated when it changes */
export function useEntries(retryKey: string): Entries {
  const [entries, setEntries] = useState<Entries>({ value: hasEntries ? undefined : [] });
  const [session, setSession] = useState(0);
  useEffect(() => onSession(() => setSession((count) => count + 1)), []);
  useEffect(() => {
    if (!hasEntries) return undefined;
    let isLatest = true;
    answer ??= read();
    void answer.then((now) => isLatest && setEntries(now));
    return () => {
      isLatest = false;
    };
  }, [retryKey, session]);
  return entries;
}
