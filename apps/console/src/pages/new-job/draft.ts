import type { JobBase, JobFile } from '../../data/job-source.js';
import { DRAFT_PREFIX } from '../../data/session.js';
import { EXAMPLE } from './example.js';

/** Keep the draft while the tab is open, so that following a link does not lose it. */
const KEYS = {
  source: `${DRAFT_PREFIX}file`,
  variables: `${DRAFT_PREFIX}variables`,
  namespace: `${DRAFT_PREFIX}namespace`,
  base: `${DRAFT_PREFIX}base`,
} as const;
/** The text that the console has put into the editor. */
const UNCHANGED = `${DRAFT_PREFIX}unchanged`;

/** Whether a text is the user's work, which is worth keeping. */
export const isDraft = (source: string): boolean => source !== EXAMPLE && source.trim() !== '';

/** The draft, or the example if there is none. */
export const readDraft = (): JobFile => ({
  source: sessionStorage.getItem(KEYS.source) || EXAMPLE,
  variables: sessionStorage.getItem(KEYS.variables) ?? '',
  namespace: sessionStorage.getItem(KEYS.namespace) ?? 'default',
  base: baseIn(new URLSearchParams(sessionStorage.getItem(KEYS.base) ?? '')),
});

function baseIn(stored: URLSearchParams): JobBase | undefined {
  const { id, namespace = '', version } = Object.fromEntries(stored);
  return id === undefined ? undefined : { id, namespace, version: Number(version) };
}

/** @returns whether the browser had room for it */
function store(key: string, text: string): boolean {
  try {
    sessionStorage.setItem(key, text);
    return true;
  } catch {
    // An older draft would pass for this one.
    sessionStorage.removeItem(key);
    return false;
  }
}

/** @returns whether the browser had room for it */
export const keepDraft = ({ source, variables, namespace, base }: JobFile): boolean =>
  [
    store(KEYS.namespace, namespace),
    store(KEYS.base, base === undefined ? '' : new URLSearchParams({ ...base, version: `${base.version}` }).toString()),
    store(KEYS.variables, variables),
    store(KEYS.source, isDraft(source) ? source : ''),
  ].every(Boolean);

/** Keeps the file of a job that the user wants to edit. @returns what the user had written before, if anything */
export function replaceDraft(file: JobFile): JobFile | undefined {
  const before = readDraft();
  const isWritten = isDraft(before.source) && ![file.source, sessionStorage.getItem(UNCHANGED)].includes(before.source);
  keepDraft(file);
  store(UNCHANGED, file.source);
  return isWritten ? before : undefined;
}
