const REFERENCE = /\$\{([A-Za-z0-9_.-]+)\}/g;
/** Driver settings are HCL templates: they also have escapes, spaces around a name, and indexes as in `meta["a-b"]`. */
const TEMPLATE_PART = /\$\$\{|%%\{|\$\{ *([A-Za-z0-9_.-]+(?:\["[^"\\$]*"\][A-Za-z0-9_.-]*){0,16}) *\}/g;
const SECRET = /\$\{ *secret[.[][^${}]*\}/;
const INDEX = /\["([^"]*)"\]/g;

/** Maximum number of characters that references may insert, which is more than the environment of a process can hold. */
const MAX_INSERTED = 4 * 1_024 * 1_024;

/** Returns the value of a reference; `undefined` if it is unknown. */
export type Resolve = (name: string) => string | undefined;

/** Limits the text that references insert into related settings. Values that refer to each other grow exponentially. */
export class InterpolationBudget {
  readonly #limit: number;
  #spent = 0;

  constructor(limit = MAX_INSERTED) {
    this.#limit = limit;
  }

  /** @throws an `Error` that names the limit */
  spend(name: string, length: number): void {
    this.#spent += length;
    if (this.#spent > this.#limit) {
      throw new Error(`references such as \${${name}} insert more than ${this.#limit} characters`);
    }
  }
}

/**
 * Replaces `${name}` with its value. Unknown references stay unchanged, because a shell may resolve them.
 * @throws an `Error` if the budget is exceeded
 */
export const interpolateText = (text: string, resolve: Resolve, budget = new InterpolationBudget()): string =>
  text.replace(REFERENCE, (reference, name: string) => {
    const value = resolve(name);
    budget.spend(name, value?.length ?? 0);
    return value ?? reference;
  });

/** Like {@link interpolateText}, with the syntax of driver settings, for all strings and keys of a plain value. */
export function interpolateConfig(value: unknown, resolve: Resolve, budget = new InterpolationBudget()): unknown {
  if (typeof value === 'string') return interpolateTemplate(value, resolve, budget);
  if (Array.isArray(value)) return value.map((item) => interpolateConfig(item, resolve, budget));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [
      interpolateTemplate(key, resolve, budget),
      interpolateConfig(item, resolve, budget),
    ]),
  );
}

const interpolateTemplate = (text: string, resolve: Resolve, budget: InterpolationBudget): string =>
  text.replace(TEMPLATE_PART, (part, path: string | undefined) => {
    if (path === undefined) return part.slice(1);
    const value = resolve(path.replace(INDEX, '.$1'));
    budget.spend(path, value?.length ?? 0);
    return value ?? part;
  });

/** The first reference in a value of `env` that names a secret, and has no value. Other names may be for the program to resolve. */
export const unresolvedInText = (text: string, resolve: Resolve): string | undefined =>
  SECRET.exec(interpolateText(text, blanking(resolve)))?.[0];

/** The first reference in driver settings that has no value. In a script, only one to a secret counts, because a shell resolves others. */
export function unresolvedInConfig(config: unknown, resolve: Resolve): string | undefined {
  const texts = textsIn(config);
  for (const [at, text] of texts.entries()) {
    const rest = interpolateTemplate(text.replaceAll('$${', ''), blanking(resolve), new InterpolationBudget());
    const isScript = /^-[a-z]*c$/.test(texts[at - 1] ?? '') || /\s/.test(rest.replace(TEMPLATE_PART, ''));
    const found = SECRET.exec(rest)?.[0] ?? (isScript ? undefined : rest.match(TEMPLATE_PART)?.find(isNamed));
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Excludes a number, as in `${1}`, which refers to the group of a regular expression. */
const isNamed = (part: string): boolean => /^\$\{ *[A-Za-z_]/.test(part);

/** Resolves each known name to an empty string, because its real value may look like a reference. */
const blanking =
  (resolve: Resolve): Resolve =>
  (name) =>
    resolve(name)?.slice(0, 0);

function textsIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsIn) : [];
}
