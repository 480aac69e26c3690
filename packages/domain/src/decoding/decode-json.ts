import * as v from 'valibot';

type Schema<T> = v.GenericSchema<unknown, T>;

export interface DecodeOptions {
  /** The name of the data in errors; default `it`. */
  readonly subject?: string;
  /** Replaces the message for a mismatch. @param keys - the path of the field, without the indexes of lists */
  readonly describe?: (keys: readonly string[]) => string;
}

/** Keys of maps are part of a path, and the sender chooses them. */
const MAX_PATH_LENGTH = 200;
/** The empty message replaces those of valibot, which quote the value. */
const CONFIG = { abortEarly: true, message: '' };

/**
 * Checks a value that comes from a file or from another program.
 * @throws an `Error` with the schema's own message, or one that names the field. It quotes no value, which may be a secret.
 */
export function decodeValue<T>(schema: Schema<T>, value: unknown, { subject = 'it', describe }: DecodeOptions = {}): T {
  const result = v.safeParse(schema, value, CONFIG);
  if (result.success) return result.output;
  const [issue] = result.issues;
  const keys = (issue.path ?? []).flatMap(({ key }) => (typeof key === 'string' ? [key] : []));
  throw new Error(issue.message || describe?.(keys) || `${subject} is malformed: ${describeIssue(issue)}`);
}

/** Parses and checks JSON. @throws as {@link decodeValue} */
export function decodeJson<T>(schema: Schema<T>, text: string, options: DecodeOptions = {}): T {
  const value = parse(text);
  if (value === undefined) throw new Error(`${options.subject ?? 'it'} is not JSON`);
  return decodeValue(schema, value, options);
}

/** For callers that need no cause. @returns `undefined` unless the value matches */
export function tryDecodeValue<T>(schema: Schema<T>, value: unknown): T | undefined {
  const result = v.safeParse(schema, value, CONFIG);
  return result.success ? result.output : undefined;
}

/** For callers that need no cause. @returns `undefined` unless the text is JSON that matches */
export function tryDecodeJson<T>(schema: Schema<T>, text: string): T | undefined {
  const value = parse(text);
  return value === undefined ? undefined : tryDecodeValue(schema, value);
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // The parser's error would quote the text.
    return undefined;
  }
}

function describeIssue(issue: v.GenericIssue): string {
  const place = v.getDotPath(issue)?.slice(0, MAX_PATH_LENGTH) ?? 'the body';
  if (issue.input === undefined) return `${place} is missing`;
  const isNamed = issue.kind === 'schema' && issue.type !== 'custom';
  return isNamed ? `${place} must be ${issue.expected}` : `${place} is not valid`;
}
