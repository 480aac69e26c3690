import { encodeJson } from '@steppe/values';
import type { DiffType, FieldDiff, ObjectDiff } from './diff-shapes.js';

/** Strings by name: the fields of a block, or the entries of a list. */
export type Texts = ReadonlyMap<string, string>;

const NOTHING: Texts = new Map();

/** Differences between strings by name, sorted by name. @param isContextual - whether to include unchanged strings */
export function fieldDiffs(
  before: Texts = NOTHING,
  after: Texts = NOTHING,
  isContextual: boolean,
): readonly FieldDiff[] {
  const names = [...new Set([...before.keys(), ...after.keys()])].toSorted();
  const diffs = names.map((name) => fieldDiff(name, before.get(name) ?? '', after.get(name) ?? ''));
  return isContextual ? diffs : diffs.filter(isChange);
}

/** An empty string counts as absent. */
const fieldDiff = (Name: string, Old: string, New: string): FieldDiff => ({
  Type: Old === New ? 'None' : Old === '' ? 'Added' : New === '' ? 'Deleted' : 'Edited',
  Name,
  Old,
  New,
  Annotations: null,
});

export const isChange = ({ Type }: { readonly Type: DiffType }): boolean => Type !== 'None';

/** Diff of two unordered lists, including unchanged items; `undefined` if both are empty. */
export function textSetDiff(
  name: string,
  before: readonly unknown[],
  after: readonly unknown[],
): ObjectDiff | undefined {
  const [old, fresh] = [before, after].map(
    (items) => new Map(items.map((item) => [displayValue(item), displayValue(item)])),
  );
  const fields = fieldDiffs(old, fresh, true).map((field) => ({ ...field, Name: name }));
  if (fields.length === 0) return undefined;
  const types = new Set(fields.map(({ Type }) => Type));
  const [only = 'None'] = types;
  return {
    Type: types.size === 1 ? only : typeOfChange(types),
    Name: name,
    Fields: fields.toSorted((a, b) => compare(a.Old, b.Old) || compare(a.New, b.New)),
    Objects: null,
  };
}

/** A list with only new strings counts as added, and one that also lost some as edited. */
const typeOfChange = (types: ReadonlySet<DiffType>): DiffType => {
  if (!types.has('Deleted')) return 'Added';
  return types.has('Added') ? 'Edited' : 'Deleted';
};

const compare = (a: string, b: string): number => (a < b ? -1 : Number(a > b));

/** Shows a string, a number or similar. */
export const displayValue = (value: unknown): string => (typeof value === 'string' ? value : encodeJson(value));

/** The values within free-form settings by path, such as `args[0]` or `mounts[0][target]`. */
export function textsByPath(value: unknown, path = '', texts = new Map<string, string>()): Texts {
  if (typeof value === 'object' && value !== null) {
    for (const [key, item] of Object.entries(value)) textsByPath(item, path === '' ? key : `${path}[${key}]`, texts);
  } else if (path !== '') texts.set(path, value === null ? 'nil' : displayValue(value));
  return texts;
}
