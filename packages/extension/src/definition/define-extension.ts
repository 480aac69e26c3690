import { silentLogger } from '@steppe/runtime';
import type { Extension, ExtensionContext } from './extension.js';

/** Shorter values are only hidden in quotes, because they are also parts of ordinary words. */
const MIN_UNQUOTED_LENGTH = 8;

/** Tests may leave out the logger and the signal. */
type Call = Omit<ExtensionContext, 'logger' | 'signal'> & Partial<ExtensionContext>;

/** The part of the Standard Schema interface that validates; Zod, Valibot and ArkType implement it. */
interface ConfigSchema<Output> {
  readonly '~standard': {
    readonly validate: (value: unknown) => Result<Output> | Promise<Result<Output>>;
  };
}

type Result<Output> = { readonly value: Output; readonly issues?: undefined } | { readonly issues: readonly Issue[] };

interface Issue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/**
 * Defines the default export of an extension. With a schema in `config`, `setup` gets the schema's output, and invalid
 * settings stop the agent's start.
 */
export function defineExtension<Config = Readonly<Record<string, unknown>>>({
  config: schema,
  setup,
}: {
  /** A Standard Schema, synchronous or not. */
  readonly config?: ConfigSchema<Config>;
  readonly setup: Extension<Config>;
}): (context: Call) => ReturnType<Extension> {
  if (typeof setup !== 'function') throw new TypeError('defineExtension needs an object with the function "setup"');
  if (schema !== undefined && typeof (schema as Partial<ConfigSchema<Config>> | null)?.['~standard'] !== 'object') {
    throw new TypeError('"config" of defineExtension must be a Standard Schema, such as one of Valibot or Zod');
  }
  return (call) => {
    const context = { logger: silentLogger, signal: new AbortController().signal, ...call };
    if (schema === undefined) return setup(context as ExtensionContext<Config>);
    return validateConfig(schema, call.config).then((config) => setup({ ...context, config }));
  };
}

/** @throws an error that names each invalid key and its problem, but no value */
async function validateConfig<Output>(schema: ConfigSchema<Output>, config: unknown): Promise<Output> {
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
