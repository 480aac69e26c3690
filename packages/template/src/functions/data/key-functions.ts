import type { DataReplies, TemplateData } from '../../data/data-request.js';
import { goFunction, type GoFunctions } from '../../values/go-function.js';
import { GoInteger, GoList, GoMap, GoObject, type GoFunction, type GoValue } from '../../values/go-value.js';
import { nestEntries } from '../list-functions.js';
import { parseConsulQuery } from './consul-query.js';
import { knownValue } from './known-value.js';

const PAIR = '*dependency.KeyPair';
/** A leading slash is dropped, unless it is the whole key. */
const KEY = /^\/?(?<query>[^?@].*)$/s;

/** Functions for Consul's KV store. */
export function keyFunctions(data: TemplateData): GoFunctions {
  const read = (text: string, { waits }: { readonly waits: boolean }): string | undefined => {
    if (text === '' || text === '/') return undefined;
    const { subject: key, scope } = parseConsulQuery('kv.get', text, KEY);
    return knownValue(data.read({ kind: 'key', key, ...scope, waits }), undefined);
  };
  const list = (isShown: (key: string) => boolean, { waits }: { readonly waits: boolean }): GoFunction =>
    goFunction(['string'], (text) => {
      if (text === '') return new GoList(PAIR, []);
      const { subject: prefix, scope } = parseConsulQuery('kv.list', text, KEY);
      const found = knownValue(data.read({ kind: 'keys', prefix, ...scope, waits }), []);
      const pairs = found.map((each) => pairOf(each, prefix));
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

const uint64 = (value: number | string = 0): GoInteger => new GoInteger('uint64', BigInt(value));

const pairOf = (found: DataReplies['keys'][number], prefix: string): GoObject =>
  new GoObject(PAIR, {
    Path: found.key,
    Key: found.key.slice(found.key.startsWith(prefix) ? prefix.length : 0).replace(/^\/+/, ''),
    Value: found.value,
    CreateIndex: uint64(found.createIndex),
    ModifyIndex: uint64(found.modifyIndex),
    LockIndex: uint64(found.lockIndex),
    Flags: uint64(found.flags),
    Session: found.session ?? '',
  });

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
