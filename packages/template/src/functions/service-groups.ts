import { goFunction, type GoFunctions } from '../values/go-function.js';
import { GoList, GoMap, GoObject, typeName, type GoKey, type GoValue } from '../values/go-value.js';
import { stringOrEmpty } from './data/json-members.js';

/**
 * Groups services by keys; an instance can be in several groups.
 * @throws an `Error` if the argument is not a list of services
 */
function groupBy(
  name: string,
  list: GoValue,
  {
    keyType,
    keysOf,
    itemType = 'interface {}',
  }: {
    readonly keyType: string;
    readonly itemType?: string;
    readonly keysOf: (service: GoObject) => readonly GoKey[] | undefined;
  },
): GoMap {
  const groups = new Map<GoKey, GoValue[]>();
  for (const item of list instanceof GoList ? list.items : [undefined]) {
    const keys = item instanceof GoObject ? keysOf(item) : undefined;
    if (keys === undefined) throw new Error(`${name}: wrong argument type ${typeName(list)}`);
    for (const key of keys) {
      const group = groups.get(key);
      if (group === undefined) groups.set(key, [item]);
      else group.push(item);
    }
  }
  return new GoMap(
    { keyType, valueType: `[]${itemType}` },
    new Map(Array.from(groups, ([key, items]) => [key, new GoList(itemType, items)])),
  );
}

/** With the suffix `|int`, a value is padded so that the groups are in numerical order. @throws an `Error` */
function metaKey(meta: GoMap, name: string): string {
  const value = stringOrEmpty(meta.entries.get(name.replace(/\|int$/, '')));
  if (!name.endsWith('|int')) return value || `_no_${name}_`;
  if (!/^(?:[+-]?\d{1,19})?$/.test(value)) throw new Error(`cannot parse ${value} as number`);
  const number = BigInt(value);
  return number < 0n ? `-${`${-number}`.padStart(4, '0')}` : `${number}`.padStart(5, '0');
}

/** Functions that group the instances of services. */
export const SERVICE_GROUPS: GoFunctions = {
  byTag: goFunction(['interface {}'], (list) =>
    groupBy('byTag', list, {
      keyType: 'string',
      keysOf: ({ fields }) =>
        fields['Tags'] instanceof GoList ? fields['Tags'].items.filter((tag) => typeof tag === 'string') : undefined,
    }),
  ),
  byPort: goFunction(['interface {}'], (list) =>
    groupBy('byPort', list, {
      keyType: 'int',
      keysOf: ({ fields }) => (typeof fields['Port'] === 'bigint' ? [fields['Port']] : undefined),
    }),
  ),
  byMeta: goFunction(['string', 'interface {}'], (names, list) =>
    groupBy('byMeta', list, {
      itemType: '*dependency.HealthService',
      keyType: 'string',
      keysOf: ({ fields }) => {
        const meta = fields['ServiceMeta'];
        if (!(meta instanceof GoMap)) return undefined;
        const values = names.split(',').map((name) => metaKey(meta, name));
        return [values.join('_')];
      },
    }),
  ),
};
