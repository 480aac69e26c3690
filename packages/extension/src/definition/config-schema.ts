/** The part of the Standard Schema interface that validates; Zod, Valibot and ArkType implement it. */
export interface ConfigSchema<Output> {
  readonly '~standard': {
    readonly validate: (value: unknown) => Result<Output> | Promise<Result<Output>>;
  };
}

type Result<Output> = { readonly value: Output; readonly issues?: undefined } | { readonly issues: readonly Issue[] };

interface Issue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** Shorter values are only hidden in quotes, because they are also parts of ordinary words. */
const MIN_UNQUOTED_LENGTH = 8;

/** @throws an error that names each invalid key and its problem, but no value */
export async function validateConfig<Output>(schema: ConfigSchema<Output>, config: unknown): Promise<Output> {
  const result = await schema['~standard'].validate(config);
  if (result.issues === undefined) return result.value;
  throw new Error(result.issues.map((issue) => describe(issue, config)).join('; '));
}

function describe({ message, path = [] }: Issue, config: unknown): string {
  const keys = path.map((part) => (typeof part === 'object' ? part.key : part));
  const place = `config${keys.map((key) => (typeof key === 'number' ? `[${key}]` : `.${String(key)}`)).join('')}`;
  const value = keys.reduce<unknown>((inner, key) => (inner as Record<PropertyKey, unknown> | null)?.[key], config);
  // Valibot reports both as an "Invalid key".
  if (message.startsWith('Invalid key: Expected never')) return `${place} is not known`;
  if (message.startsWith('Invalid key:') && value === undefined) return `${place} is missing`;
  return `${place}: ${withoutValue(message, value)}`;
}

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
