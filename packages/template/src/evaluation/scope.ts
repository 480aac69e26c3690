import type { GoValue } from '../values/go-value.js';

/** The variable stack of a render; a block's variables are popped when it ends. */
export class Scope {
  readonly #names: string[] = ['$'];
  readonly #values: GoValue[];

  constructor(dot: GoValue) {
    this.#values = [dot];
  }

  get size(): number {
    return this.#names.length;
  }

  declare(name: string, value: GoValue): void {
    this.#names.push(name);
    this.#values.push(value);
  }

  /** Pops variables down to the given stack size. */
  truncate(size: number): void {
    this.#names.length = size;
    this.#values.length = size;
  }

  get(name: string): GoValue {
    return this.#values[this.#find(name)];
  }

  assign(name: string, value: GoValue): void {
    this.#values[this.#find(name)] = value;
  }

  /** @throws an `Error` if there is no such variable */
  #find(name: string): number {
    const index = this.#names.lastIndexOf(name);
    if (index === -1) throw new Error(`undefined variable: ${name}`);
    return index;
  }
}
