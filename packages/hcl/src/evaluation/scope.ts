import type { Value } from '../values/value.js';

/** Names that an expression can use, including those of the surrounding scopes. */
export class Scope {
  readonly #names: ReadonlyMap<string, Value>;
  readonly #outer: Scope | undefined;

  constructor(names: Iterable<readonly [string, Value]> = [], outer?: Scope) {
    this.#names = new Map(names);
    this.#outer = outer;
  }

  get(name: string): Value | undefined {
    return this.#names.get(name) ?? this.#outer?.get(name);
  }

  /** Returns an inner scope with additional names, which shadow outer ones. */
  with(names: Iterable<readonly [string, Value]>): Scope {
    return new Scope(names, this);
  }
}
