import { goQuote, shorten } from '@steppe/values';
import { isObject } from '@steppe/values/internal';
import type { BlockType, ValueType } from '../definition/value-type.js';

export type Fields = Readonly<Record<string, unknown>>;

/** Only the node knows the value of an expression. */
export const hasExpression = (value: unknown): boolean => typeof value === 'string' && value.includes('${');

const isScalar = (value: unknown): boolean => value === null || typeof value !== 'object';

/** The texts of a value or a list, without those that are empty or have an expression. */
export const literals = (value: unknown): readonly string[] =>
  [value].flat().flatMap((each) => ((each ?? '') === '' || !isScalar(each) || hasExpression(each) ? [] : String(each)));

/** Blocks and maps are objects, or lists of objects. */
export const objects = (value: unknown): readonly Fields[] => [value].flat().filter(isObject);

/** The values of a driver's `config` that it cannot read. Drivers accept numbers and booleans as strings. */
export function* typeProblems({ fields }: BlockType, values: Fields, prefix = ''): Generator<string> {
  for (const [key, value] of Object.entries(values)) {
    const type = Object.hasOwn(fields, key) ? fields[key] : undefined;
    if (type === undefined) {
      if (prefix !== '') yield `there is no setting ${goQuote(shorten(prefix + key))}`;
    } else if (value !== null && value !== undefined && !hasExpression(value)) {
      const wanted = expectation(type, value);
      const inner = type.kind === 'list' ? type.of : type;
      if (wanted !== undefined) yield `${prefix}${key} must be ${wanted}`;
      else if (inner.kind === 'block')
        for (const each of objects(value)) yield* typeProblems(inner, each, `${prefix}${key}.`);
    }
  }
}

/** What the value should have been; `undefined` if it fits. */
function expectation(type: ValueType, value: unknown): string | undefined {
  const text = isScalar(value) ? String(value) : undefined;
  const areObjects = [value].flat().every((each) => each === null || isObject(each));
  const unless = (fits: boolean, wanted: string): string | undefined => (fits ? undefined : wanted);
  switch (type.kind) {
    case 'text':
    case 'scalar':
    case 'duration':
      return unless(text !== undefined, 'a string');
    case 'flag':
      return unless(/^(?:true|false|0|1)$/.test(text ?? ''), 'true or false');
    case 'integer':
    case 'decimal':
      return unless(Number.isFinite(Number(text)), 'a number');
    case 'choice':
      return unless(text === '' || type.choices.includes(text ?? ''), type.choices.join(' or '));
    case 'list':
      if (type.of.kind === 'block') return unless(areObjects, 'a block');
      return unless(Array.isArray(value) && value.every(isScalar), 'a list of strings');
    case 'oneOrList':
      return unless([value].flat().every(isScalar), 'a string or a list of strings');
    case 'map':
      return unless(
        areObjects &&
          objects(value)
            .flatMap((each) => Object.values(each))
            .every(isScalar),
        'a map of strings',
      );
    case 'block':
      return unless(areObjects, 'a block');
    case 'any':
      return undefined;
  }
}

/** @returns `undefined` if the parser throws */
export function attempt<T>(parse: (text: string) => T, text: string): T | undefined {
  try {
    return parse(text);
  } catch {
    return undefined;
  }
}

/** Whether a value is a number outside of these bounds, or a fraction. */
export const isOutside = (value: unknown, min: number, max: number): boolean =>
  literals(value)
    .map(Number)
    .some((number) => number < min || number > max || number % 1 > 0);
