import { goQuote } from '@steppe/values';
import type { TemplateData } from '../../data/data-request.js';
import type { GoFunctions } from '../../values/go-function.js';
import { goFunction, goVariadic } from '../../values/go-function.js';
import type { GoValue } from '../../values/go-value.js';
import { GoMap, GoObject, integerOf, textList } from '../../values/go-value.js';
import { fromJson } from '../../values/json-value.js';
import { knownValue } from './known-value.js';

/** Functions for Vault secrets. */
export const secretFunctions = (data: TemplateData): GoFunctions => ({
  secret: goVariadic(['string'], 'string', (path, ...pairs) => {
    if (path === '') return null;
    const reply = knownValue(data.read({ kind: 'secret', path: trimmed(path), values: valuesOf(pairs) }), null);
    return secretFrom(fromJson(reply, { integers: true }));
  }),
  secrets: goFunction(['string'], (path) =>
    textList(path === '' ? [] : knownValue(data.read({ kind: 'secrets', path: trimmed(path) }), [])),
  ),
});

const trimmed = (path: string): string => path.replace(/^\/+/, '').replace(/(?<!\/)\/+$/, '');

/** Parses values to write, such as `ttl=1h`. @throws an `Error` */
function valuesOf(pairs: readonly string[]): Readonly<Record<string, string>> {
  return Object.fromEntries(
    pairs.map((pair) => {
      const at = pair.indexOf('=');
      if (at === -1) throw new Error(`not k=v pair ${goQuote(pair)}`);
      return [pair.slice(0, at).trim(), pair.slice(at + 1).trim()];
    }),
  );
}

/** Converts a Vault response; nil until there is one. */
function secretFrom(reply: GoValue): GoValue {
  if (!(reply instanceof GoMap)) return null;
  const read = (name: string): GoValue => reply.entries.get(name) ?? null;
  return new GoObject('*dependency.Secret', {
    RequestID: read('request_id'),
    LeaseID: read('lease_id'),
    LeaseDuration: integerOf(read('lease_duration')) ?? 0n,
    Renewable: read('renewable'),
    Data: read('data'),
    Warnings: read('warnings'),
    Auth: read('auth'),
    WrapInfo: read('wrap_info'),
  });
}
