import { parseHcl1, type Hcl1Entry, type Hcl1Object, type Hcl1Value } from '@steppe/hcl';
import { isJsonDocument } from '@steppe/hcl/internal';

/** Kinds of rules that have a label. */
export const LABELLED_KINDS = ['namespace', 'node_pool', 'host_volume'] as const;
/** Kinds of rules that occur only once. */
const SINGLE_KINDS = ['agent', 'node', 'operator', 'sentinel', 'quota', 'plugin'] as const;
export const BUILT_IN_KINDS: readonly string[] = [...LABELLED_KINDS, ...SINGLE_KINDS];

/** A policy text as blocks: every rule is a separate entry, whether it was written in HCL or JSON. */
export interface PolicyDocument {
  readonly entries: readonly Hcl1Entry[];
  readonly isJson: boolean;
  /** The top-level entries before JSON members are converted into blocks. */
  readonly written: readonly Hcl1Entry[];
}

/**
 * @param isStrict - follows Nomad. Otherwise, also accepts JSON that earlier releases may have stored: unterminated
 * lists, and blocks in a list below their label
 * @throws HCL_SYNTAX
 */
export function readPolicyDocument(text: string, isStrict: boolean): PolicyDocument {
  const { entries } = parseHcl1(text, { laxJson: true, openLists: !isStrict });
  if (!isJsonDocument(text)) return { entries, isJson: false, written: entries };
  return { entries: entries.flatMap((entry) => jsonBlocks(entry, isStrict)), isJson: true, written: entries };
}

/** Whether an entry has this name; names of blocks and attributes are case-insensitive. */
export const isNamed = ({ key }: Hcl1Entry, name: string): boolean =>
  key === name || (key.length === name.length && key.toLowerCase() === name);

/** Converts a member of the outermost JSON object into the blocks it represents. */
function jsonBlocks(entry: Hcl1Entry, isStrict: boolean): readonly Hcl1Entry[] {
  const objects = objectsOf(entry.value);
  if (objects === undefined) return [entry];
  if (SINGLE_KINDS.some((kind) => isNamed(entry, kind))) return objects.map((value) => ({ ...entry, value }));
  const blocks = objects.flatMap((object) => labelledBlocks(entry, object, !isStrict));
  return isNamed(entry, 'namespace') ? blocks.map((block) => withVariableBlocks(block, isStrict)) : blocks;
}

/**
 * Converts `{ "a": {…}, "b": {…} }` into one block per label; anything else becomes one block without a label.
 * @param inLists - whether the blocks of `{ "a": [{…}] }` have the label, too
 */
function labelledBlocks(entry: Hcl1Entry, object: Hcl1Object, inLists: boolean): readonly Hcl1Entry[] {
  const bodies = object.entries.map((member) => objectsOf(member.value));
  if (bodies.length === 0 || bodies.includes(undefined)) return [{ ...entry, value: object }];
  return object.entries.flatMap(({ key, at, value: { kind } }, n) => {
    const labels = kind === 'object' || inLists ? [key] : [];
    return (bodies[n] ?? []).map((value) => ({ key: entry.key, labels, value, at }));
  });
}

/** Expands the `variables` of a namespace written in JSON, where the paths are members of an object. */
function withVariableBlocks(namespace: Hcl1Entry, isStrict: boolean): Hcl1Entry {
  const body = namespace.value;
  if (body.kind !== 'object') return namespace;
  const entries = body.entries.flatMap((member) => {
    const objects = isNamed(member, 'variables') ? objectsOf(member.value) : undefined;
    if (objects === undefined) return [member];
    return objects.map((object) => ({
      ...member,
      value: { ...object, entries: object.entries.flatMap((entry) => pathBlocks(entry, isStrict)) },
    }));
  });
  return { ...namespace, value: { ...body, entries } };
}

function pathBlocks(entry: Hcl1Entry, isStrict: boolean): readonly Hcl1Entry[] {
  const objects = isNamed(entry, 'path') ? objectsOf(entry.value) : undefined;
  const inLists = !isStrict || entry.value.kind === 'object';
  return objects?.flatMap((object) => labelledBlocks(entry, object, inLists)) ?? [entry];
}

/** The value as a list of objects; `undefined` if it is anything but an object or a non-empty list of objects. */
function objectsOf(value: Hcl1Value): readonly Hcl1Object[] | undefined {
  const items = value.kind === 'list' ? value.items : [value];
  return items.length > 0 && items.every((item) => item.kind === 'object') ? items : undefined;
}
