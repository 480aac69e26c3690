/**
 * The parts of an agent that cannot do their work at present. Its health shows them as a warning to everybody, so a
 * message contains no error text, path or address. These belong in the log.
 */
export interface Faults {
  /** Each text once, oldest first. */
  readonly messages: readonly string[];
  /**
   * @param part - any value that identifies the part
   * @param message - what does not work; `undefined` when the part has recovered, or is no longer needed
   */
  set(part: object | string, message: string | undefined): void;
}

export class FaultsImpl implements Faults {
  readonly #messages = new Map<object | string, string>();

  get messages(): readonly string[] {
    return this.#messages.size === 0 ? [] : [...new Set(this.#messages.values())];
  }

  set(part: object | string, message: string | undefined): void {
    if (message === undefined) this.#messages.delete(part);
    else this.#messages.set(part, message);
  }
}
