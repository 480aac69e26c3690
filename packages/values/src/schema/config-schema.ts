/** Shorter values are only hidden in quotes, because they are also parts of ordinary words. */
const MIN_UNQUOTED_LENGTH = 8;

/** The part of the Standard Schema interface that validates; Zod, Valibot and ArkType implement it. */
export interface ConfigSchema<Output = unknown> {
  readonly '~standard': {
    readonly validate: (value: unknown) => Result<Output> | Promise<Result<Output>>;
  };
}

type Result<Output> =
  | { readonly value: Output; readonly issues?: undefined }
  | { readonly issues: readonly ConfigIssue[] };

export interface ConfigIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** The keys that lead to the subject of an issue, and the value there. */
export function locateIssue(
  { path = [] }: ConfigIssue,
  config: unknown,
): { readonly keys: readonly PropertyKey[]; readonly value: unknown } {
  const keys = path.map((part) => (typeof part === 'object' ? part.key : part));
  const value = keys.reduce<unknown>((inner, key) => (inner as Record<PropertyKey, unknown> | null)?.[key], config);
  return { keys, value };
}

/** Valibot reports both an unknown and a missing key as an "Invalid key". */
export const isUnknownKey = ({ message }: ConfigIssue): boolean => message.startsWith('Invalid key: Expected never');

/** Names the key and its problem, but not its value. */
export function describeIssue(issue: ConfigIssue, config: unknown): string {
  const { keys, value } = locateIssue(issue, config);
  const place = placeOf(keys);
  // Valibot takes a list for an object with the key "0".
  const parent = locateIssue({ ...issue, path: keys.slice(0, -1) }, config);
  if (isUnknownKey(issue) && Array.isArray(parent.value))
    return `${placeOf(parent.keys)} is a list, but the schema expects an object`;
  if (isUnknownKey(issue)) return `${place} is not known`;
  if (issue.message.startsWith('Invalid key:') && value === undefined) return `${place} is missing`;
  return `${place}: ${withoutValue(issue.message, value)}`;
}

const placeOf = (keys: readonly PropertyKey[]): string =>
  `config${keys.map((key) => (typeof key === 'number' ? `[${key}]` : `.${String(key)}`)).join('')}`;

/** Schemas quote what they have received, which may be a secret. */
function withoutValue(message: string, value: unknown): string {
  if (typeof value === 'number') return message.replace(`received ${value}`, 'received <number>');
  if (typeof value !== 'string') return message;
  const unquoted = [JSON.stringify(value), `"${value}"`, `'${value}'`].reduce(
    (text, quoted) => text.replaceAll(quoted, '<string>'),
    message,
  );
  return value.length < MIN_UNQUOTED_LENGTH ? unquoted : unquoted.replaceAll(value, '<string>');
}
