import { goQuote } from '@steppe/values';
import type { TemplateData } from '../../data/data-request.js';
import { goFunction, type GoFunctions } from '../../values/go-function.js';
import { GoList, GoMap, GoObject, type GoFunction, type GoValue } from '../../values/go-value.js';
import { nestEntries } from '../list-functions.js';
import { knownValue } from './known-value.js';

const PAIR = '*dependency.KeyPair';

/** Parses `key` or `key@datacenter`. @throws an `Error` */
function keyOf(text: string, dependency: string): { readonly key: string; readonly datacenter: string } {
  const match = /^\/?([^@]*)(?:@([\w.-]+))?$/.exec(text);
  if (match === null) throw new Error(`${dependency}: invalid format: ${goQuote(text)}`);
  const [, key = '', datacenter = ''] = match;
  return { key, datacenter };
}

/** Functions for Consul's KV store. */
export function keyFunctions(data: TemplateData): GoFunctions {
  const read = (text: string, { waits }: { readonly waits: boolean }): string | undefined => {
    const { key, datacenter } = keyOf(text, 'kv.get');
    return key === '' ? undefined : knownValue(data.read({ kind: 'key', key, datacenter, waits }), undefined);
  };
  const list = (isShown: (key: string) => boolean, { waits }: { readonly waits: boolean }): GoFunction =>
    goFunction(['string'], (text) => {
      const { key: prefix, datacenter } = keyOf(text, 'kv.list');
      if (prefix === '') return new GoList(PAIR, []);
      const found = knownValue(data.read({ kind: 'keys', prefix, datacenter, waits }), []);
      const pairs = found.map(({ key, value }) => pair(key, key.slice(prefix.length).replace(/^\/+/, ''), value));
      return new GoList(
        PAIR,
        pairs.filter(({ fields }) => typeof fields['Key'] === 'string' && isShown(fields['Key'])),
      );
    });
  // Keys that end with a slash are directories.
  const isBelow = (key: string): boolean => key !== '' && !key.endsWith('/');
  const isDirectlyBelow = (key: string): boolean => key !== '' && !key.includes('/');
  return {
    key: goFunction(['string'], (text) => read(text, { waits: true }) ?? ''),
    keyOrDefault: goFunction(['string', 'string'], (text, otherwise) => read(text, { waits: false }) || otherwise),
    keyExists: goFunction(['string'], (text) => read(text, { waits: false }) !== undefined),
    ls: list(isDirectlyBelow, { waits: false }),
    safeLs: list(isDirectlyBelow, { waits: true }),
    tree: list(isBelow, { waits: false }),
    safeTree: list(isBelow, { waits: true }),
    byKey: goFunction(['list'], byKey),
    explode: goFunction(['list'], (list) =>
      nestEntries(pairsOf(list).map(({ key, fields }) => [key, fields['Value']] as const)),
    ),
  };
}

const pair = (path: string, key: string, value: GoValue): GoObject =>
  new GoObject(PAIR, { Path: path, Key: key, Value: value });

/** @throws an `Error` if the list has anything else */
function pairsOf(list: GoList): readonly { readonly key: string; readonly fields: GoObject['fields'] }[] {
  return list.items.map((item) => {
    const key = item instanceof GoObject && item.type === PAIR ? item.fields['Key'] : undefined;
    if (!(item instanceof GoObject) || typeof key !== 'string') {
      throw new Error(`wrong type for value; expected []${PAIR}; got []${list.elementType}`);
    }
    return { key, fields: item.fields };
  });
}

/** Groups keys by their first segment. Keys without a slash are omitted. */
function byKey(list: GoList): GoMap {
  const groups = new Map<string, Map<string, GoValue>>();
  for (const { key, fields } of pairsOf(list)) {
    const slash = key.indexOf('/');
    if (slash === -1) continue;
    const [first, rest] = [key.slice(0, slash), key.slice(slash + 1)];
    const group = groups.get(first) ?? new Map<string, GoValue>();
    groups.set(first, group.set(rest, new GoObject(PAIR, { ...fields, Key: rest })));
  }
  const valueType = `map[string]${PAIR}`;
  return new GoMap(
    { valueType },
    new Map(Array.from(groups, ([name, group]) => [name, new GoMap({ valueType: PAIR }, group)])),
  );
}
