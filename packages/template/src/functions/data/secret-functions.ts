import type { TemplateData } from '../../data/data-request.js';
import type { GoFunctions } from '../../values/go-function.js';
import { goFunction, goVariadic } from '../../values/go-function.js';
import { textList } from '../../values/go-value.js';
import { knownValue } from './known-value.js';
import { certificateFrom, secretFrom } from './secret-objects.js';

/** Functions for Vault secrets. */
export const secretFunctions = (data: TemplateData): GoFunctions => ({
  secret: goVariadic(['string'], 'string', (path, ...pairs) => {
    if (path === '') return null;
    return secretFrom(knownValue(data.read({ kind: 'secret', path: trimmed(path), values: valuesOf(pairs) }), null));
  }),
  pkiCert: goVariadic(['string'], 'string', (path, ...pairs) => {
    if (path === '') return null;
    const request = { kind: 'secret', path: trimmed(path), values: valuesOf(pairs), isCertificate: true } as const;
    return certificateFrom(knownValue(data.read(request), null));
  }),
  secrets: goFunction(['string'], (path) =>
    textList(path === '' ? [] : knownValue(data.read({ kind: 'secrets', path: trimmed(path) }), [])),
  ),
});

const trimmed = (path: string): string =>
  path
    .trim()
    .replace(/^\/+/, '')
    .replace(/(?<!\/)\/+$/, '');

/**
 * Parses values to write, such as `ttl=1h`. They are sorted, so that their order does not make another request.
 * @throws an `Error` that does not quote the argument, which may be secret
 */
function valuesOf(pairs: readonly string[]): Readonly<Record<string, string>> {
  const entries = pairs.flatMap((pair, n) => {
    if (pair === '') return [];
    const at = pair.indexOf('=');
    if (at === -1) throw new Error(`not k=v pair: argument ${n + 2}`);
    return [[pair.slice(0, at).trim(), pair.slice(at + 1).trim()] as const];
  });
  return Object.fromEntries(entries.toSorted(([a], [b]) => Number(a > b) - Number(a < b)));
}
