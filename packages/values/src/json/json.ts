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

function encodeCompact(input: unknown): string {
  const pieces: string[] = [];
  appendCompact(pieces, input, MAX_CALLS);
  // A single `join` creates a flat string. Repeated `+` would create a rope, which V8 must flatten later.
  return pieces.join('');
}

function appendCompact(pieces: string[], input: unknown, calls: number): void {
  const scalar = encodeScalar(input);
  if (scalar !== undefined) {
    pieces.push(scalar);
    return;
  }
  if (input instanceof JsonSnapshot) {
    pieces.push(input.compact);
    return;
  }
  const value = withToJson(input as object);
  if (calls === 0) appendDeep(pieces, value);
  else if (value !== input) appendCompact(pieces, value, calls - 1);
  else if (Array.isArray(value)) appendArray(pieces, value, calls - 1);
  else appendObject(pieces, value as Encodable, calls - 1);
}

function appendArray(pieces: string[], items: readonly unknown[], calls: number): void {
  let opening = '[';
  for (const item of items) {
    pieces.push(opening);
    appendCompact(pieces, item, calls);
    opening = ',';
  }
  pieces.push(opening === '[' ? '[]' : ']');
}

function appendObject(pieces: string[], object: Encodable, calls: number): void {
  const keys = Object.keys(object);
  // The built-in encoder is many times faster, and produces the same output for values without special order, types or
  // snapshots.
  if (inOrder(keys) && keys.every((key) => isPlain(object[key]))) {
    pieces.push(JSON.stringify(object));
    return;
  }
  let opening = '{';
  for (const key of sortedKeys(object)) {
    const field = object[key];
    if (field === undefined) continue;
    pieces.push(opening, quote(key), ':');
    appendCompact(pieces, field, calls);
    opening = ',';
  }
  pieces.push(opening === '{' ? '{}' : '}');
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

function isPlain(value: unknown): boolean {
  const type = typeof value;
  return type === 'string' || type === 'number' || type === 'boolean' || value === null;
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
