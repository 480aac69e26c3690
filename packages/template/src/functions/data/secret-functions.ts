import { trimSpace } from '@steppe/values';
import { isObject } from '@steppe/values/internal';
import type { TemplateData } from '../../data/data-request.js';
import { hasRawBytes } from '../../values/bytes.js';
import { goFunction, goVariadic, type GoFunctions } from '../../values/go-function.js';
import { anyMap, GoObject, nilIfEmpty, textList, textMap, type GoValue } from '../../values/go-value.js';
import { withJsonNumbers } from '../../values/json-number.js';
import { knownValue } from './known-value.js';

type Fields = Readonly<Record<string, unknown>>;

/** Functions for Vault secrets. */
export const secretFunctions = (data: TemplateData): GoFunctions => ({
  secret: goVariadic(['string'], 'string', (path, ...pairs) => {
    if (path === '') return null;
    const values = valuesOf(pairs);
    // Other requests leave the flag out, because their JSON is the key of stored records.
    const flag = pairs.length > 0 && Object.keys(values).length === 0 && { isEmptyWrite: true };
    return secretFrom(knownValue(data.read({ kind: 'secret', path: trimmed(path), values, ...flag }), null));
  }),
  pkiCert: goVariadic(['string'], 'string', (path, ...pairs) => {
    if (path === '') return null;
    const request = { kind: 'secret', path: trimmed(path), values: valuesOf(pairs), isCertificate: true } as const;
    return certificateFrom(knownValue(data.read(request), null));
  }),
  secrets: goFunction(['string'], (path) =>
    nilIfEmpty(textList(path === '' ? [] : knownValue(data.read({ kind: 'secrets', path: trimmed(path) }), []))),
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
    if (hasRawBytes(pair)) throw new Error(`argument ${n + 2} is not valid UTF-8; encode it with base64Encode`);
    return [[trimSpace(pair.slice(0, at)), trimSpace(pair.slice(at + 1))] as const];
  });
  return Object.fromEntries(entries.toSorted(([a], [b]) => Number(a > b) - Number(a < b)));
}

/** Converts a response of Vault; nil until there is one, and for a write that has returned nothing. */
function secretFrom(response: unknown): GoValue {
  const fields = objectOrUndefined(response);
  if (fields === undefined || Object.keys(fields).length === 0) return null;
  const [data, auth, wrap] = [fields['data'], fields['auth'], fields['wrap_info']].map(objectOrUndefined);
  const warnings = textsOf(fields['warnings']);
  const members = {
    RequestID: stringOrEmpty(fields['request_id']),
    LeaseID: stringOrEmpty(fields['lease_id']),
    LeaseDuration: integerOf(fields['lease_duration']),
    Renewable: fields['renewable'] === true,
    Data: data === undefined ? nilIfEmpty(anyMap([])) : withJsonNumbers(data),
    Warnings: nilIfEmpty(textList(warnings)),
    Auth: auth === undefined ? null : authFrom(auth),
    WrapInfo: wrap === undefined ? null : wrapFrom(wrap),
  };
  return new GoObject('*dependency.Secret', members);
}

/** Converts the response that has issued a certificate; nil until there is one. */
function certificateFrom(response: unknown): GoValue {
  const data = objectOrUndefined(objectOrUndefined(response)?.['data']);
  if (data === undefined) return null;
  const fields = {
    Cert: pemOf(leafOf(stringOrEmpty(data['certificate']))),
    Key: pemOf(data['private_key']),
    CA: pemOf(data['issuing_ca']),
    CAChain: textList(textsOf(data['ca_chain']).map(pemOf)),
  };
  // Older templates read `.Data.Cert`.
  const certificate: GoObject = new GoObject('dependency.PemEncoded', fields, {
    methods: { Data: goFunction([], () => certificate) },
  });
  return certificate;
}

function authFrom(auth: Fields): GoObject {
  const metadata = Object.entries(objectOrUndefined(auth['metadata']) ?? {});
  const members = {
    ClientToken: stringOrEmpty(auth['client_token']),
    Accessor: stringOrEmpty(auth['accessor']),
    Policies: nilIfEmpty(textList(textsOf(auth['policies']))),
    Metadata: nilIfEmpty(textMap(metadata.map(([key, value]) => [key, stringOrEmpty(value)]))),
    LeaseDuration: integerOf(auth['lease_duration']),
    Renewable: auth['renewable'] === true,
  };
  return new GoObject('*dependency.SecretAuth', members);
}

const wrapFrom = (wrap: Fields): GoObject =>
  new GoObject('*dependency.SecretWrapInfo', {
    Token: stringOrEmpty(wrap['token']),
    TTL: integerOf(wrap['ttl']),
    CreationTime: stringOrEmpty(wrap['creation_time']),
    WrappedAccessor: stringOrEmpty(wrap['wrapped_accessor']),
  });

const objectOrUndefined = (value: unknown): Fields | undefined => (isObject(value) ? { ...value } : undefined);

const stringOrEmpty = (value: unknown): string => (typeof value === 'string' ? value : '');

const textsOf = (value: unknown): readonly string[] => (Array.isArray(value) ? value.map(stringOrEmpty) : []);

const integerOf = (value: unknown): bigint => (Number.isSafeInteger(value) ? BigInt(Number(value)) : 0n);

/** Ends with a line break, so that blocks can be concatenated. */
const pemOf = (value: unknown): string => (stringOrEmpty(value) === '' ? '' : `${stringOrEmpty(value).trimEnd()}\n`);

/** With `format=pem_bundle`, Vault puts the private key before the certificate, and the chain after it. */
const leafOf = (bundle: string): string =>
  /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/.exec(bundle)?.[0] ?? bundle;
