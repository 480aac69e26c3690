/**
 * JSON in the format of Nomad's API: object keys in byte order, integers of any size as numbers (`bigint`), and bytes
 * as standard base64. Either compact, or with four spaces of indentation and a final newline.
 */
export interface JsonEncodeOptions {
  /** Four spaces of indentation and a final newline. Default: false. */
  readonly pretty?: boolean;
}

/**
 * A value that never changes and is encoded at most once. Use it for data that is sent often but rarely changes, such
 * as the member list or the configuration. The compact JSON is stored with the value.
 */
export class JsonSnapshot {
  readonly value: unknown;
  #compact: string | undefined;

  constructor(value: unknown) {
    this.value = value;
  }

  /** The compact JSON, created on first use. */
  get compact(): string {
    this.#compact ??= encodeCompact(this.value);
    return this.#compact;
  }

  /** For other encoders, including that of another copy of this package. */
  toJSON(): unknown {
    return this.value;
  }
}

/** @throws a `TypeError` if the value contains itself */
export function encodeJson(value: unknown, { pretty = false }: JsonEncodeOptions = {}): string {
  return pretty ? `${encodePretty(value, '\n', MAX_CALLS)}\n` : encodeCompact(value);
}

type Encodable = Readonly<Record<string, unknown>>;

/** Encodes numbers that JSON does not support as `null`, because a reply must not fail if one gauge is NaN. */
export const encodeNumber = (value: number): string => (Number.isFinite(value) ? `${value}` : 'null');

function encodeScalar(value: unknown): string | undefined {
  switch (typeof value) {
    case 'string':
      return quote(value);
    case 'number':
      return encodeNumber(value);
    case 'bigint':
    case 'boolean':
      return `${value}`;
    case 'object':
      if (value === null) return 'null';
      if (value instanceof Uint8Array) return `"${Buffer.from(value).toString('base64')}"`;
      return undefined;
    default:
      return 'null';
  }
}

/** A string that needs no escaping, like nearly all keys and most values. */
const PLAIN = /^[\w .:/-]*$/;

/** Encodes a string as JSON. */
export const quote = (text: string): string => (PLAIN.test(text) ? `"${text}"` : JSON.stringify(text));

/** Whether keys are in byte order. Field names are ASCII, for which UTF-16 order is the same. */
function inOrder(keys: readonly string[]): boolean {
  for (let i = 1; i < keys.length; i += 1) {
    if ((keys[i - 1] as string) > (keys[i] as string)) return false;
  }
  return true;
}

/** Up to this many keys, `sort` spends more time on setting itself up than on sorting. */
const FEW_KEYS = 8;

function insertionSorted(keys: string[]): readonly string[] {
  for (let i = 1; i < keys.length; i += 1) {
    const key = keys[i] as string;
    let at = i;
    for (; at > 0 && (keys[at - 1] as string) > key; at -= 1) keys[at] = keys[at - 1] as string;
    keys[at] = key;
  }
  return keys;
}

/** Returns the keys in byte order. */
export function sortedKeys(object: object): readonly string[] {
  const keys = Object.keys(object);
  if (inOrder(keys)) return keys;
  return keys.length > FEW_KEYS ? keys.sort() : insertionSorted(keys);
}

const withToJson = (value: object): unknown =>
  'toJSON' in value && typeof value.toJSON === 'function' ? (value.toJSON as () => unknown)() : value;

/**
 * Maximum recursion depth of the encoders. Deeper values are encoded iteratively, because the stack is limited but the
 * depth of stored values is not.
 */
const MAX_CALLS = 200;

const encodeCompact = (input: unknown): string => flattened(compactText(input, MAX_CALLS));

/** Concatenation creates a rope, which takes several times the memory of its text until something reads it. */
function flattened(text: string): string {
  // oxlint-disable-next-line unicorn/prefer-string-starts-ends-with -- only a regular expression is sure to read the text
  /^/.test(text);
  return text;
}

function compactText(input: unknown, calls: number): string {
  const scalar = encodeScalar(input);
  if (scalar !== undefined) return scalar;
  if (input instanceof JsonSnapshot) return input.compact;
  const value = withToJson(input as object);
  if (calls === 0) return encodeDeep(value);
  if (value !== input) return compactText(value, calls - 1);
  if (!Array.isArray(value)) return objectText(value as Encodable, calls - 1);
  let text = '';
  for (const item of value) text += (text === '' ? '[' : ',') + compactText(item, calls - 1);
  return text === '' ? '[]' : `${text}]`;
}

function objectText(object: Encodable, calls: number): string {
  const keys = Object.keys(object);
  if (keys.length === 0) return '{}';
  const values = Object.values(object);
  let text = '';
  for (const { at, first, next } of membersOf(keys)) {
    const value = values[at];
    if (value === undefined) continue;
    const start = text === '' ? first : next;
    text += value === '' ? `${start}""` : start + compactText(value, calls);
  }
  return text === '' ? '{}' : `${text}}`;
}

/** A member of an object: its position among the keys, and the text before its value if it is the first or a later one. */
interface Member {
  readonly at: number;
  readonly first: string;
  readonly next: string;
}

/** The members of recent objects by their first key. Most objects of a reply have the same keys as many others. */
const SHAPES = new Map<string, { readonly keys: readonly string[]; readonly members: readonly Member[] }[]>();
/** These bound the memory, because users choose the keys of maps. */
const MAX_SHAPES = { firstKeys: 256, each: 4, textLength: 2_048 };
/** A key of this length is an ID. Objects with such keys seldom recur, and would push out the shapes that do. */
const ID_LENGTH = 32;

/** @returns the members in the byte order of their keys */
function membersOf(keys: readonly string[]): readonly Member[] {
  const [firstKey = ''] = keys;
  const similar = SHAPES.get(firstKey) ?? [];
  for (const shape of similar) {
    if (shape.keys.length === keys.length && shape.keys.every((key, at) => key === keys[at])) return shape.members;
  }
  const members = keys
    .map((key, at) => ({ key, at, first: `{${quote(key)}:`, next: `,${quote(key)}:` }))
    .sort((a, b) => (a.key < b.key ? -1 : 1));
  if (firstKey.length >= ID_LENGTH) return members;
  if (members.reduce((sum, { next }) => sum + next.length, 0) > MAX_SHAPES.textLength) return members;
  // oxlint-disable-next-line steppe/cache -- every program that encodes JSON would have to load the cache's library
  if (SHAPES.size >= MAX_SHAPES.firstKeys) SHAPES.clear();
  SHAPES.set(firstKey, [{ keys, members }, ...similar.slice(0, MAX_SHAPES.each - 1)]);
  return members;
}

/** The iterative variant, which is slower. Every cycle is deep enough to get here, so only this one looks for them. */
function appendDeep(pieces: string[], input: unknown): void {
  /** Stack of values to encode. Strings are literal output. */
  const pending: (string | { readonly value: unknown } | { readonly ended: unknown })[] = [{ value: input }];
  const parents = new Set<unknown>();
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    if (typeof next === 'string') {
      pieces.push(next);
      continue;
    }
    if ('ended' in next) {
      parents.delete(next.ended);
      continue;
    }
    const scalar = encodeScalar(next.value);
    if (scalar !== undefined) {
      pieces.push(scalar);
      continue;
    }
    if (parents.has(next.value)) throw new TypeError('cannot encode a circular reference as JSON');
    parents.add(next.value);
    pending.push({ ended: next.value });
    const value = next.value instanceof JsonSnapshot ? next.value.value : withToJson(next.value as object);
    const isList = Array.isArray(value);
    if (typeof value !== 'object' || value === null) pending.push({ value });
    else {
      const object = value as Encodable;
      const keys = isList ? Object.keys(value) : sortedKeys(value).filter((key) => object[key] !== undefined);
      pieces.push(isList ? '[' : '{');
      pending.push(isList ? ']' : '}');
      for (let index = keys.length - 1; index >= 0; index -= 1) {
        const key = keys[index] as string;
        pending.push({ value: object[key] });
        pending.push(`${index === 0 ? '' : ','}${isList ? '' : `${quote(key)}:`}`);
      }
    }
  }
}

/** Values nested deeper than {@link MAX_CALLS} are encoded on one line. */
function encodePretty(input: unknown, newline: string, calls: number): string {
  const scalar = encodeScalar(input);
  if (scalar !== undefined) return scalar;
  if (input instanceof JsonSnapshot) return encodePretty(input.value, newline, calls);
  const value = withToJson(input as object);
  if (calls === 0) return encodeDeep(value);
  if (value !== input) return encodePretty(value, newline, calls - 1);
  const inner = `${newline}    `;
  if (Array.isArray(value)) {
    if (value.length === 0) return '[]';
    return `[${inner}${value.map((item) => encodePretty(item, inner, calls - 1)).join(`,${inner}`)}${newline}]`;
  }
  const object = value as Encodable;
  const keys = Object.keys(object)
    .filter((key) => object[key] !== undefined)
    .sort();
  if (keys.length === 0) return '{}';
  const fields = keys.map((key) => `${quote(key)}: ${encodePretty(object[key], inner, calls - 1)}`);
  return `{${inner}${fields.join(`,${inner}`)}${newline}}`;
}

function encodeDeep(value: unknown): string {
  const pieces: string[] = [];
  appendDeep(pieces, value);
  return pieces.join('');
}
