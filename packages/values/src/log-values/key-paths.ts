/** The keys and paths of the option `redact`, such as `pin`, `user.pin`, `cards[*].number` and `a["b-c"]`. */
export class KeyPaths {
  /** Whether a path can end at any key, or at a position in a list. */
  readonly hasOpenEnd: boolean;
  readonly #paths: readonly (readonly string[])[];

  /** @throws a `TypeError` unless `paths` is a list of paths */
  constructor(paths: readonly string[]) {
    const given: unknown = paths;
    if (!Array.isArray(given) || !given.every((path) => typeof path === 'string' && namesOf(path).length > 0))
      throw new TypeError('redact must be a list of keys or paths, such as ["pin", "cards[*].number"]');
    this.#paths = paths.map(namesOf);
    this.hasOpenEnd = this.#paths.some((names) => /^(?:\*|\d+)$/.test(names.at(-1) ?? ''));
  }

  /** Whether {@link matches} can hold for a key. */
  mayEndAt(key: string): boolean {
    if (this.#paths.length === 0) return false;
    return this.hasOpenEnd || namesOf(key).some((name) => this.#paths.some((names) => names.at(-1) === name));
  }

  /**
   * Whether a path leads to a key. A path may begin at any depth. A key such as `error.code` counts as two keys, and
   * also matches `error`.
   */
  matches(parents: readonly (string | number)[], key: string | number): boolean {
    const names = parents.flatMap((parent) => namesOf(`${parent}`));
    return namesOf(`${key}`).some((name) => {
      const length = names.push(name);
      return this.#paths.some(
        (path) =>
          path.length <= length && path.every((part, n) => part === '*' || part === names[length - path.length + n]),
      );
    });
  }
}

const namesOf = (path: string): readonly string[] => path.toLowerCase().match(/[^.[\]"'`]+/g) ?? [];
