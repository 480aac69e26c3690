import { fromInteger } from '../values/big-float.js';
import { number, text, type Value } from '../values/value.js';

/** Keys and values of a collection; `undefined` for other values. The values of a set are also its keys. */
export function pairsOf(value: Value): readonly (readonly [key: Value, item: Value])[] | undefined {
  switch (value.kind) {
    case 'list':
    case 'tuple':
      return value.items.map((item, index) => [number(fromInteger(index)), item]);
    case 'set':
      return value.items.map((item) => [item, item]);
    case 'map':
    case 'object':
      return Array.from(value.entries, ([key, item]) => [text(key), item]);
    default:
      return undefined;
  }
}
