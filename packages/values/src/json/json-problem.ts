import { kindOf } from '../types/kind-of.js';
import { JsonSnapshot } from './json.js';

/** A part of a value that JSON would change or lose. */
export interface JsonProblem {
  /** Such as `.items[0].due`; empty for the value itself. */
  readonly path: string;
  /** Such as `a Date`. */
  readonly kind: string;
}

const CYCLE: JsonProblem = { path: '', kind: 'a circular reference' };

/** Finds the first part of a value that would not be read back as it is. A field may be `undefined`, which reads the same. */
export function jsonProblem(value: unknown, parents: Set<object> = new Set()): JsonProblem | undefined {
  if (value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value))
    return undefined;
  if (typeof value !== 'object' || !(Array.isArray(value) || hasOnlyFields(value)))
    return { path: '', kind: kindOf(value) };
  if (parents.has(value)) return CYCLE;
  parents.add(value);
  const isList = Array.isArray(value);
  for (const [key, part] of isList ? value.entries() : Object.entries(value)) {
    const found = part === undefined && !isList ? undefined : jsonProblem(part, parents);
    if (found !== undefined) return { ...found, path: (isList ? `[${key}]` : `.${key}`) + found.path };
  }
  parents.delete(value);
  return undefined;
}

/** Deeper parts are left to the encoder, because the stack is limited. */
const MAX_DEPTH = 500;

/** Finds the first part of a value that `encodeJson` would fail on, or would turn into `{}` or `null`. */
export function encodingProblem(input: unknown, parents: Set<object> = new Set()): JsonProblem | undefined {
  if (typeof input !== 'object' || input === null) return isLost(input) ? { path: '', kind: kindOf(input) } : undefined;
  if (input instanceof JsonSnapshot || ArrayBuffer.isView(input) || parents.size >= MAX_DEPTH) return undefined;
  if (parents.has(input)) return CYCLE;
  parents.add(input);
  const value: unknown = 'toJSON' in input && typeof input.toJSON === 'function' ? input.toJSON() : input;
  const found = value === input ? problemInParts(input, parents) : encodingProblem(value, parents);
  parents.delete(input);
  return found;
}

const isLost = (value: unknown): boolean =>
  typeof value === 'number' ? !Number.isFinite(value) : typeof value === 'function' || typeof value === 'symbol';

function problemInParts(value: object, parents: Set<object>): JsonProblem | undefined {
  const isList = Array.isArray(value);
  const isInstance = !isList && !hasOnlyFields(value);
  if (isInstance && Object.keys(value).length === 0) return { path: '', kind: kindOf(value) };
  for (const [key, part] of isList ? value.entries() : Object.entries(value)) {
    // Classes keep bound methods in fields.
    const found = isInstance && typeof part === 'function' ? undefined : encodingProblem(part, parents);
    if (found !== undefined) return { ...found, path: (isList ? `[${key}]` : `.${key}`) + found.path };
  }
  return undefined;
}

/** Whether it inherits no methods or getters but those of every object. `Object.prototype` differs between realms. */
function hasOnlyFields(value: object): boolean {
  for (let type = Reflect.getPrototypeOf(value); type !== null; type = Reflect.getPrototypeOf(type)) {
    if (Reflect.getPrototypeOf(type) !== null && Reflect.ownKeys(type).some((key) => key !== 'constructor'))
      return false;
  }
  return true;
}
