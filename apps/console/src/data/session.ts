const KEY = 'steppe.token';
/** Where the command palette keeps its recent items, which the next user must not see. */
export const RECENT_KEY = 'steppe.recent';
/** Prefix of the keys of the job editor's draft, which may hold a job's variables. */
export const DRAFT_PREFIX = 'steppe.job-';
const listeners = new Set<() => void>();

function forgetDraft(): void {
  for (const key of Object.keys(sessionStorage)) if (key.startsWith(DRAFT_PREFIX)) sessionStorage.removeItem(key);
}

function announce(): void {
  // Replacing an expired token keeps the draft; signing out does not.
  if (token() === '') forgetDraft();
  for (const listener of listeners) listener();
}

// Another tab has signed in or out, or has cleared the storage.
addEventListener('storage', ({ key }) => {
  if (key === KEY || key === null) announce();
});

/** Secret ID of the signed-in token; empty without one. */
export const token = (): string => localStorage.getItem(KEY) ?? '';

/** Signs in, or out with an empty string. All views in all tabs reload their data. */
export function setToken(secret: string): void {
  if (secret !== token()) localStorage.removeItem(RECENT_KEY);
  if (secret === '') localStorage.removeItem(KEY);
  else localStorage.setItem(KEY, secret);
  announce();
}

/** Calls back after each change of the token. @returns a function that unsubscribes */
export function onSession(listener: () => void): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}
