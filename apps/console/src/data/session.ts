const KEY = 'steppe.token';
const listeners = new Set<() => void>();

/** Secret ID of the signed-in token; empty without one. */
export const token = (): string => localStorage.getItem(KEY) ?? '';

/** Signs in, or out with an empty string. All views reload their data. */
export function setToken(secret: string): void {
  if (secret === '') localStorage.removeItem(KEY);
  else localStorage.setItem(KEY, secret);
  for (const listener of listeners) listener();
}

/** Calls back after each change of the token. @returns a function that unsubscribes */
export function onSession(listener: () => void): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}
