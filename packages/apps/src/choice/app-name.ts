import { goQuote } from '@steppe/values';
import { basename } from 'node:path';
import type { Package } from '#workstation';
import { appError } from '../errors.js';
import type { Terms } from '../terms.js';

/** Returns the name of the job and its service, which must be a DNS label. `@acme/shop` becomes `acme-shop`. */
export function serviceName({ directory, manifest }: Package, given: string | undefined): string {
  const words = (manifest.name || basename(directory)).toLowerCase().match(/[a-z\d]+/g) ?? [];
  return given ?? words.join('-');
}

/**
 * Returns the name if it is a valid DNS label.
 * @throws APP_SETTING_INVALID otherwise
 */
export function requireName(name: string, terms: Terms): string {
  if (/^[a-z\d][a-z\d-]{0,62}$/i.test(name) && !name.endsWith('-')) return name;
  throw appError(
    'APP_SETTING_INVALID',
    `${goQuote(name)} cannot name a service: give ${terms.name} up to 63 letters, digits and inner hyphens`,
  );
}

/**
 * Refuses the wildcard namespace.
 * @throws APP_SETTING_INVALID
 */
export function requireOneNamespace(namespace: string, terms: Terms): void {
  if (namespace === '*')
    throw appError('APP_SETTING_INVALID', `A service runs in one namespace: name it with ${terms.namespace}`);
}
