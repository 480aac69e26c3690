import type { SecretRequest, TaskCall, TemplateFunction } from '@steppe/extension';
import { collectByKey } from '@steppe/runtime';
import { isTaskFunction, Template } from '@steppe/template';
import { errorMessage } from '@steppe/values';
import { boundedTtl, encodeResult, InvalidCall, stringsIn, type TaskCaller } from '../calls/task-caller.js';
import type { SecretProviders } from '../secrets/secret-providers.js';
import type { CallRequest } from './render/render-messages.js';

export interface CallResult {
  /** JSON. */
  readonly body: string;
  /** When to call again; `undefined` for never. */
  readonly ttlMs: number | undefined;
}

export const SECRET_FROM = 'secretFrom';
const NAME = /^[A-Za-z]\w{0,63}$/;

/** The template functions that run in the agent, not in the renderer: `secretFrom`, and those of extensions. */
export class AgentFunctions {
  readonly names: readonly string[];
  readonly #functions: ReadonlyMap<string, TemplateFunction>;
  readonly #providers: SecretProviders;

  /** @throws an `Error` if a function is invalid, or its name is taken */
  constructor({
    functions,
    providers,
  }: { readonly functions: readonly TemplateFunction[]; readonly providers: SecretProviders }) {
    for (const { name, ttlMs } of functions) {
      try {
        if (typeof name !== 'string' || !NAME.test(name)) throw new Error(`its name must match ${NAME.source}`);
        if (isBuiltIn(name)) throw new Error('a built-in function or keyword has this name; rename it');
        boundedTtl(ttlMs);
      } catch (error) {
        throw new Error(`template function ${JSON.stringify(name)}: ${errorMessage(error)}`, { cause: error });
      }
    }
    this.#functions = collectByKey('TemplateFunction', functions, ({ name }) => name);
    this.#providers = providers;
    this.names = [SECRET_FROM, ...this.#functions.keys()];
  }

  /** Rejects with an error that can be shown in an event. */
  async call({ name, args }: CallRequest, caller: TaskCaller, signal: AbortSignal): Promise<CallResult> {
    const callee = this.#functions.get(name);
    if (callee === undefined) {
      const { provider, ...request } = secretRequest(args);
      const { values, ttlMs } = await this.#providers.read(provider, request, caller, signal);
      return { body: JSON.stringify(values), ttlMs };
    }
    // The arguments are needed unchanged for the next call.
    const call = async (context: TaskCall): Promise<string> =>
      encodeResult(await callee.call(structuredClone(args), context));
    const body = await caller.call(call, { label: `function "${name}"`, secrets: stringsIn(args), signal });
    return { body, ttlMs: boundedTtl(callee.ttlMs) };
  }
}

/** The name of a call in events. Other arguments than a provider and a path may be secret. */
export const callName = ({ name, args }: CallRequest): string =>
  `${name}(${name === SECRET_FROM ? stringsIn(args.slice(0, 2)).join(', ') : ''})`;

function secretRequest(args: readonly unknown[]): SecretRequest & { readonly provider: string } {
  const [provider, path, ...pairs] = args;
  if (typeof provider !== 'string' || typeof path !== 'string' || !pairs.every(isPair)) {
    throw new InvalidCall(`${SECRET_FROM} takes a provider, a path, and strings of the form key=value`);
  }
  const parameters = pairs.map(
    (pair) => [pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1)] as const,
  );
  return { provider, path, parameters: Object.fromEntries(parameters) };
}

const isPair = (arg: unknown): arg is string => typeof arg === 'string' && arg.includes('=');

/** Only the parser knows the keywords and functions of the language itself. */
function isBuiltIn(name: string): boolean {
  let isAsked = false;
  try {
    void new Template(`{{ ${name} }}`, { hasFunction: () => (isAsked = true) });
  } catch {
    return true;
  }
  return !isAsked || isTaskFunction(name) || name === SECRET_FROM;
}
