import type { GoValue } from './go-value.js';

interface Variable {
  readonly name: string;
  value: GoValue;
  /** The earlier variable with the same name. */
  readonly shadowed: Variable | undefined;
}

/** The variable stack of a template; a block's variables are popped when it ends. */
export class Scope {
  readonly #stack: Variable[] = [];
  readonly #visible = new Map<string, Variable | undefined>();

  constructor(dot: GoValue) {
    this.declare('$', dot);
  }

  get size(): number {
    return this.#stack.length;
  }

  declare(name: string, value: GoValue): void {
    const variable = { name, value, shadowed: this.#visible.get(name) };
    this.#stack.push(variable);
    this.#visible.set(name, variable);
  }

  /** Pops variables down to the given stack size. */
  truncate(size: number): void {
    while (this.#stack.length > size) {
      const { name, shadowed } = this.#stack.pop() as Variable;
      this.#visible.set(name, shadowed);
    }
  }

  has(name: string): boolean {
    return this.#visible.get(name) !== undefined;
  }

  get(name: string): GoValue {
    return this.#find(name).value;
  }

  assign(name: string, value: GoValue): void {
    this.#find(name).value = value;
  }

  /** @throws an `Error` if there is no such variable */
  #find(name: string): Variable {
    const variable = this.#visible.get(name);
    if (variable === undefined) throw new Error(`undefined variable: ${name}`);
    return variable;
  }
}
