import { inspect } from 'node:util';
import { shareClass } from '../types/share-class.js';

/** Replaces secrets in all output. */
export const REDACTED = '<redacted>';

/**
 * A string that must not leave the process by accident. All implicit conversions (`JSON.stringify`, string conversion,
 * `util.inspect`, structured logging) return {@link REDACTED}; only {@link Secret.reveal} returns the value. An empty
 * secret is shown as an empty string, so that a missing one remains recognizable.
 */
export class Secret {
  readonly #value: string;

  constructor(value: string) {
    this.#value = value;
  }

  /** Returns the secret itself. Review every use. */
  reveal(): string {
    return this.#value;
  }

  get isEmpty(): boolean {
    return this.#value === '';
  }

  equals(other: Secret): boolean {
    return this.#value === other.reveal();
  }

  toString(): string {
    return this.isEmpty ? '' : REDACTED;
  }

  toJSON(): string {
    return this.toString();
  }

  [inspect.custom](): string {
    return `Secret(${this.toString()})`;
  }
}

// Copies in other releases have this id.
shareClass(Secret, '@steppe/domain/Secret');
