import { convert } from './convert.js';
import { sameType } from './same-type.js';
import { ANY, listOf, mapOf, setOf, TEXT, type Type } from './type.js';
import { typeOf, type Value } from './value.js';

/** Converts values to their common type; `undefined` if there is none. */
export function unify(values: readonly Value[]): readonly Value[] | undefined {
  const type = commonType(values.map(typeOf));
  return type && values.map((value) => convert(value, type));
}

/** The type to which all types can be converted without loss; `undefined` if there is none. */
export function commonType(types: readonly Type[]): Type | undefined {
  const known = types.filter(({ kind }) => kind !== 'any');
  const [first, ...others] = known;
  if (first === undefined) return ANY;
  if (others.every((type) => sameType(type, first))) return first;
  if (known.every(isPlain)) return known.some(({ kind }) => kind === 'text') ? TEXT : undefined;
  if (known.every(isSequence)) return commonSequence(known);
  return known.every(isMapping) ? commonMapping(known) : undefined;
}

const isPlain = ({ kind }: Type): boolean => kind === 'text' || kind === 'number' || kind === 'bool';
const isSequence = ({ kind }: Type): boolean => kind === 'tuple' || kind === 'list' || kind === 'set';
const isMapping = ({ kind }: Type): boolean => kind === 'object' || kind === 'map';

/** Tuples of the same length stay tuples. */
function commonSequence(types: readonly Type[]): Type | undefined {
  const tuples = types.filter((type) => type.kind === 'tuple');
  const length = tuples[0]?.elements.length ?? 0;
  if (tuples.length === types.length && tuples.every(({ elements }) => elements.length === length)) {
    const elements: Type[] = [];
    for (let at = 0; at < length; at += 1) {
      const element = commonType(tuples.map((type) => type.elements[at] ?? ANY));
      if (element === undefined) return undefined;
      elements.push(element);
    }
    return { kind: 'tuple', elements };
  }
  const element = commonType(types.flatMap(innerTypes));
  const asSet = types.some(({ kind }) => kind === 'set') && !types.some(({ kind }) => kind === 'list');
  return element && (asSet ? setOf(element) : listOf(element));
}

/** Objects with the same names stay objects. */
function commonMapping(types: readonly Type[]): Type | undefined {
  const objects = types.filter((type) => type.kind === 'object');
  const names = [...(objects[0]?.attributes.keys() ?? [])];
  const alike = objects.every(
    ({ attributes }) => attributes.size === names.length && names.every((name) => attributes.has(name)),
  );
  if (objects.length === types.length && alike) {
    const attributes = new Map<string, Type>();
    for (const name of names) {
      const attribute = commonType(objects.map((type) => type.attributes.get(name) ?? ANY));
      if (attribute === undefined) return undefined;
      attributes.set(name, attribute);
    }
    return { kind: 'object', attributes };
  }
  const element = commonType(types.flatMap(innerTypes));
  return element && mapOf(element);
}

function innerTypes(type: Type): readonly Type[] {
  if ('element' in type) return [type.element];
  if ('elements' in type) return type.elements;
  return 'attributes' in type ? [...type.attributes.values()] : [];
}
