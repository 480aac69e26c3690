/** What `extends`, `instanceof`, `await` and error messages read. */
const HARMLESS = new Set(['name', 'prototype', 'then', 'toString', 'valueOf']);

/** Stands for an export that the worker lacks: an extension can import it, and gets an error if it uses it. */
export function serverOnly(entry, name) {
  function refuse() {
    throw new Error(`${name} of ${entry} is not part of steppe-worker; use it only if roles.server is true`);
  }
  Object.defineProperty(refuse, 'name', { value: name });
  return new Proxy(refuse, {
    get: (target, key) => (typeof key === 'symbol' || HARMLESS.has(key) ? target[key] : refuse()),
  });
}
