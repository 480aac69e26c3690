import type { Hcl1Entry, Hcl1Object } from '@steppe/hcl';
import { syntaxError } from '@steppe/hcl/internal';
import { goQuote } from '@steppe/values';
import { readValue, unwrapBlock, type ValueKind } from './hcl-values.js';

/** A block in JSON. */
export type JsonBlock = Record<string, unknown>;

/** A key: its name in JSON and the type of its value. */
interface KeyRule {
  readonly json: string;
  readonly kind: ValueKind;
}

/** A block within a block. */
interface InnerRule {
  readonly json: string;
  readonly block: BlockRule;
  /** JSON field for the block's label; absent if it has no label. */
  readonly label?: string;
  /** Whether the block may be repeated. */
  readonly isList?: boolean;
}

/** Permitted contents of a kind of block; everything else is an error. */
export interface BlockRule {
  readonly keys: Readonly<Record<string, KeyRule>>;
  readonly blocks?: Readonly<Record<string, InnerRule>>;
  /** Keys and blocks that Nomad supports and Steppe does not, with their names for errors. */
  readonly unsupported?: Readonly<Record<string, string>>;
  /** Converts parts that have another form in JSON. */
  readonly finish?: (block: JsonBlock) => JsonBlock;
}

/** Reads a block. @param where - its name in errors. @throws HCL_SYNTAX with line and column */
export function readBlock(object: Hcl1Object, rule: BlockRule, where: string): JsonBlock {
  const block: JsonBlock = {};
  for (const entry of object.entries) readEntry(entry, rule, where, block);
  return rule.finish === undefined ? block : rule.finish(block);
}

function readEntry(entry: Hcl1Entry, rule: BlockRule, where: string, block: JsonBlock): void {
  const { key, at, value } = entry;
  const [plain, inner] = [own(rule.keys, key), own(rule.blocks ?? {}, key)];
  if (plain !== undefined) {
    if (plain.json in block) throw syntaxError(at, `${goQuote(key)} of ${where} is given twice`);
    if (entry.labels.length > 0) throw syntaxError(at, `${goQuote(key)} of ${where} has a label, and should have none`);
    block[plain.json] = readValue(plain.kind, value, `${goQuote(key)} of ${where}`);
  } else if (inner !== undefined) readInner(entry, inner, where, block);
  else {
    const what = own(rule.unsupported ?? {}, key);
    if (what === undefined) throw syntaxError(at, `unknown key ${goQuote(key)} in ${where}`);
    if (!isOff(entry)) throw syntaxError(at, `${goQuote(key)} of ${where}: ${what} are not supported`);
  }
}

/** An explicitly disabled feature counts as absent. */
const isOff = ({ value }: Hcl1Entry): boolean =>
  (value.kind === 'bool' && !value.value) || (value.kind === 'number' && value.value === 0);

function readInner(
  entry: Hcl1Entry,
  { json, block: rule, label, isList }: InnerRule,
  where: string,
  block: JsonBlock,
): void {
  const { key, labels, at, value } = entry;
  const expected = label === undefined ? 0 : 1;
  if (labels.length !== expected) {
    throw syntaxError(at, `${goQuote(key)} of ${where} must have ${expected === 0 ? 'no label' : 'one label'}`);
  }
  const items = isList === true && value.kind === 'list' ? value.items : [unwrapBlock(value)];
  for (const item of items) {
    if (item.kind !== 'object') throw syntaxError(item.at, `${goQuote(key)} of ${where} must be a block`);
    const name = label === undefined ? key : `${key} ${goQuote(labels[0] ?? '')}`;
    const read = readBlock(item, rule, name);
    const named = label === undefined ? read : { ...read, [label]: labels[0] };
    if (isList === true) block[json] = [block[json] ?? [], named].flat();
    else if (json in block) throw syntaxError(at, `${goQuote(key)} of ${where} is given twice`);
    else block[json] = named;
  }
}

const own = <T>(record: Readonly<Record<string, T>>, key: string): T | undefined =>
  Object.hasOwn(record, key) ? record[key] : undefined;
