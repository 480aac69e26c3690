import { zeroOf } from '../document/zero-value.js';
import type { AnyWireField, AnyWireSchema, WireType } from '../../wire/wire-schema.js';
import {
  BLOCK_NAMES,
  BLOCK_ORDERS,
  CONTEXT_LISTS,
  FIELD_NAMES,
  HIDDEN,
  INLINE,
  JOINED,
  NULL_TEXTS,
  ONLY_EDITED,
  PAIRINGS,
  UNWRAPPED,
  WITHOUT_CONTEXT,
} from './diff-forms.js';
import type { DiffType, FieldDiff, ObjectDiff } from './diff-shapes.js';
import { fieldDiffs, isChange, displayValue, textsByPath, textSetDiff } from './field-diffs.js';
import { pairBlocks, type Block, type BlockPair } from './pair-blocks.js';

/** Differences between two blocks of one kind. */
export interface Differences {
  readonly fields: readonly FieldDiff[];
  readonly objects: readonly ObjectDiff[];
}

export interface BlockKind {
  readonly schema: AnyWireSchema;
  /** Name of the block in a diff. */
  readonly name: string;
}

/** All differences between two blocks, with unchanged fields if requested. */
export function differences({ schema, name }: BlockKind, pair: BlockPair, isContextual: boolean): Differences {
  const isEdit = pair[0] !== undefined && pair[1] !== undefined;
  const shown = Object.values(schema.fields).filter((field) => {
    const key = `${name}.${field.name}`;
    return !HIDDEN.has(key) && (isEdit || !ONLY_EDITED.has(key));
  });
  const [before, after] = pair.map((block) => textsOf(shown, block, name));
  const fields = fieldDiffs(before, after, isContextual).filter(
    (diff) => isChange(diff) || !ONLY_EDITED.has(`${name}.${diff.Name}`),
  );
  const objects = shown.flatMap((field) => objectDiffs(field, pair, name));
  return { fields, objects: inOrder(objects, BLOCK_ORDERS[name]) };
}

/** Type of a difference between two states, of which at least one exists. */
export const typeOf = (before: unknown, after: unknown): DiffType =>
  before === undefined ? 'Added' : after === undefined ? 'Deleted' : 'Edited';

export const orNull = <T>(items: readonly T[]): readonly T[] | null => (items.length === 0 ? null : items);

/** The diff of two blocks; `undefined` if they are equal. */
function blockDiff(kind: BlockKind, pair: BlockPair): ObjectDiff | undefined {
  const [before, after] = pair;
  if (before === undefined && after === undefined) return undefined;
  const { fields, objects } = differences(kind, pair, !WITHOUT_CONTEXT.has(kind.name));
  const isSame = before !== undefined && after !== undefined && !fields.some(isChange) && !objects.some(isChange);
  if (isSame) return undefined;
  return { Type: typeOf(before, after), Name: kind.name, Fields: orNull(fields), Objects: orNull(objects) };
}

/** A block's own fields as texts, by name; `undefined` if there is no block. */
function textsOf(
  fields: readonly AnyWireField[],
  block: Block | undefined,
  owner: string,
): ReadonlyMap<string, string> | undefined {
  if (block === undefined) return undefined;
  const texts = new Map<string, string>();
  for (const { name, type } of fields) {
    const key = `${owner}.${name}`;
    // Missing values are zero values that were omitted.
    const value = block[name] === undefined ? zeroOf(type) : (block[name] ?? NULL_TEXTS[key]);
    if (value === undefined || value === null) continue;
    if (isPlain(type)) texts.set(FIELD_NAMES[key] ?? name, displayValue(value));
    else if (JOINED.has(key)) texts.set(name, (value as readonly string[]).join(','));
    else if (type.kind === 'map' && (isPlain(type.of) || INLINE.has(key))) {
      for (const [entry, text] of textsByPath(value)) texts.set(UNWRAPPED.has(key) ? entry : `${name}[${entry}]`, text);
    }
  }
  return texts;
}

/** Diffs of the blocks and lists in a field. */
function objectDiffs({ name, type }: AnyWireField, [before, after]: BlockPair, owner: string): readonly ObjectDiff[] {
  const key = `${owner}.${name}`;
  const called = BLOCK_NAMES[key] ?? BLOCK_NAMES[name] ?? name;
  const [old, fresh] = [before?.[name] ?? undefined, after?.[name] ?? undefined];
  if (isPlain(type) || JOINED.has(key) || INLINE.has(key)) return [];
  if (type.kind === 'object')
    return present(blockDiff({ schema: type.schema, name: called }, [blockOf(old), blockOf(fresh)]));
  if (!('of' in type)) return [];
  if (type.of.kind === 'object') {
    const kind = { schema: type.of.schema, name: called };
    const pairs =
      type.kind === 'map' ? pairsByKey(old, fresh) : pairBlocks(blocksOf(old), blocksOf(fresh), PAIRINGS[called]);
    return pairs.flatMap((pair) => present(blockDiff(kind, pair)));
  }
  if (type.kind === 'map') return isPlain(type.of) ? [] : present(settingsDiff(called, old, fresh));
  const diff = textSetDiff(called, listOf(old), listOf(fresh));
  return diff !== undefined && (isChange(diff) || CONTEXT_LISTS.has(key)) ? [diff] : [];
}

/** Compares free-form settings by the path of each value. */
function settingsDiff(name: string, before: unknown, after: unknown): ObjectDiff | undefined {
  const [old, fresh] = [before, after].map((value) => (value === undefined ? undefined : textsByPath(value)));
  const fields = fieldDiffs(old, fresh, !WITHOUT_CONTEXT.has(name));
  if (!fields.some(isChange)) return undefined;
  return { Type: typeOf(old, fresh), Name: name, Fields: fields, Objects: null };
}

function pairsByKey(before: unknown, after: unknown): readonly BlockPair[] {
  const [old, fresh] = [blockOf(before) ?? {}, blockOf(after) ?? {}];
  const keys = new Set([...Object.keys(old), ...Object.keys(fresh)]);
  return [...keys].toSorted().map((key): BlockPair => [blockOf(old[key]), blockOf(fresh[key])]);
}

/** Whether a value is a string, a number or similar. */
const isPlain = ({ kind }: WireType): boolean => !['list', 'map', 'object', 'any'].includes(kind);

const blockOf = (value: unknown): Block | undefined => value as Block | undefined;
const blocksOf = (value: unknown): readonly Block[] => (value ?? []) as readonly Block[];
const listOf = (value: unknown): readonly unknown[] => (value ?? []) as readonly unknown[];

const present = <T>(value: T | undefined): readonly T[] => (value === undefined ? [] : [value]);

function inOrder(objects: readonly ObjectDiff[], order: readonly string[] = []): readonly ObjectDiff[] {
  const placeOf = ({ Name }: ObjectDiff): number => (order.includes(Name) ? order.indexOf(Name) : order.length);
  return objects.toSorted((a, b) => placeOf(a) - placeOf(b));
}
