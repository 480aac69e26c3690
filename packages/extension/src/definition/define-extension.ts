import { silentLogger } from '@steppe/runtime';
import { describeIssue, strictProblem, type ConfigSchema } from '@steppe/values/internal';
import type { Extension, ExtensionContext } from './extension.js';

/** Tests may leave out the logger and the signal. */
type Call = Omit<ExtensionContext, 'logger' | 'signal'> & Partial<ExtensionContext>;

/**
 * Defines the default export of an extension. With a schema in `config`, `setup` gets the schema's output, and invalid
 * settings stop the agent's start.
 */
export function defineExtension<Config = Readonly<Record<string, unknown>>>({
  config: schema,
  strict,
  setup,
}: {
  /** A Standard Schema, synchronous or not. */
  readonly config?: ConfigSchema<Config>;
  /** This option has no effect, because mistakes are always errors. `false` is refused. */
  readonly strict?: boolean;
  readonly setup: Extension<Config>;
}): (context: Call) => ReturnType<Extension> {
  if (typeof setup !== 'function') throw new TypeError('defineExtension needs an object with the function "setup"');
  if (schema !== undefined && typeof (schema as Partial<ConfigSchema<Config>> | null)?.['~standard'] !== 'object') {
    throw new TypeError('"config" of defineExtension must be a Standard Schema, such as one of Valibot or Zod');
  }
  const problem = strictProblem(strict);
  if (problem !== undefined) throw new TypeError(`defineExtension: ${problem}`);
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
  throw new Error(result.issues.map((issue) => describeIssue(issue, config)).join('; '));
}
