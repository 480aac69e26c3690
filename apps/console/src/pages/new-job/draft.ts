import type { JobFile } from '../../data/job-source.js';

/** Keep the draft while the tab is open, so that following a link does not lose it. */
const KEYS = {
  source: 'steppe.job-file',
  variables: 'steppe.job-variables',
  namespace: 'steppe.job-namespace',
} as const;
/** The text that the console has put into the editor. */
const UNCHANGED = 'steppe.job-unchanged';

export const readDraft = (): JobFile => ({
  source: sessionStorage.getItem(KEYS.source) ?? '',
  variables: sessionStorage.getItem(KEYS.variables) ?? '',
  namespace: sessionStorage.getItem(KEYS.namespace) ?? 'default',
});

export function keepDraft(file: JobFile): void {
  for (const [name, key] of Object.entries(KEYS)) sessionStorage.setItem(key, file[name as keyof JobFile]);
}

/** Keeps the file of a job that the user wants to edit. @returns what the user had written before, if anything */
export function replaceDraft(file: JobFile): JobFile | undefined {
  const before = readDraft();
  const isWritten = !['', file.source, sessionStorage.getItem(UNCHANGED)].includes(before.source);
  sessionStorage.setItem(UNCHANGED, file.source);
  keepDraft(file);
  return isWritten ? before : undefined;
}
