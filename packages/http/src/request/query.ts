/** The query string of a request. Repeated parameters return their first value, except with {@link all}. */
export class Query {
  static readonly EMPTY = new Query('');
  /** `undefined` if there are none, as in most requests. */
  readonly #parameters: URLSearchParams | undefined;

  constructor(text: string) {
    if (text !== '') this.#parameters = new URLSearchParams(text);
  }

  /** The first value, or the empty string. */
  get(name: string): string {
    return this.#parameters?.get(name) ?? '';
  }

  has(name: string): boolean {
    return this.#parameters?.has(name) === true;
  }

  all(name: string): readonly string[] {
    return this.#parameters?.getAll(name) ?? [];
  }

  /** Parameters with a name prefix, in order, without the prefix; repeated ones are included each time. */
  below(prefix: string): readonly (readonly [name: string, value: string])[] {
    return [...(this.#parameters ?? [])]
      .filter(([name]) => name.startsWith(prefix))
      .map(([name, value]) => [name.slice(prefix.length), value]);
  }

  /** A copy without a parameter. */
  without(name: string): Query {
    const parameters = new URLSearchParams(this.#parameters);
    parameters.delete(name);
    return new Query(parameters.toString());
  }

  /** Whether to indent JSON: true for any value but `0`, even for `pretty=false`. */
  get pretty(): boolean {
    const value = this.#parameters?.get('pretty') ?? null;
    return value !== null && value !== '0';
  }
}
