import { encodeJson } from '@steppe/values';
import { clientError } from '../errors.js';
import { settingText } from './setting-text.js';

/**
 * Reads a task's driver settings and rejects unknown ones. Numbers and booleans are accepted as strings, as in the job
 * language. Each error names the setting and its value.
 */
export class DriverConfig {
  readonly #driver: string;
  readonly #values: Readonly<Record<string, unknown>>;

  /** @throws DRIVER_CONFIG_INVALID for a setting that is not among `known` */
  constructor(driver: string, values: Readonly<Record<string, unknown>>, known: readonly string[]) {
    this.#driver = driver;
    this.#values = values;
    for (const [name, value] of Object.entries(values)) {
      if (!known.includes(name)) throw this.#invalid(name, `is unknown; valid settings: ${known.join(', ')}`, value);
    }
  }

  /** Whether the job sets it. */
  has(name: string): boolean {
    return (this.#values[name] ?? '') !== '';
  }

  /** @param fallback - without it, the setting is required */
  text(name: string, fallback?: string): string {
    // Variables of job files are often empty by default.
    const value = this.has(name) ? this.#values[name] : (fallback ?? this.#values[name]);
    const text = settingText(value);
    if (text !== undefined && (text !== '' || fallback === '')) return text;
    throw this.#invalid(name, 'must be a string', value);
  }

  texts(name: string): readonly string[] {
    const value = this.#values[name] ?? [];
    // A null argument becomes an empty one, so that later arguments keep their positions.
    const texts = Array.isArray(value) ? value.map((item) => settingText(item ?? '')) : [undefined];
    if (texts.every((text) => text !== undefined)) return texts;
    throw this.#invalid(name, 'must be a list of strings', value);
  }

  /** A nested block, which in JSON may be a list of objects. @throws DRIVER_CONFIG_INVALID like the constructor */
  block(name: string, known: readonly string[]): DriverConfig {
    const parts: readonly unknown[] = [this.#values[name] ?? {}].flat();
    if (parts.some((part) => typeof part !== 'object')) throw this.invalid(name, 'must be a block');
    return new DriverConfig(this.#driver, Object.assign({}, ...parts) as Record<string, unknown>, known);
  }

  /** A non-negative integer; `undefined` if it is not set. */
  count(name: string, { max }: { readonly max: number }): number | undefined {
    if (!this.has(name)) return undefined;
    const text = this.text(name);
    if (/^\d+$/.test(text) && Number(text) <= max) return Number(text);
    throw this.invalid(name, `must be an integer from 0 to ${max}`);
  }

  oneOf<T extends string>(name: string, choices: readonly T[], fallback: T): T {
    const value = this.text(name, fallback);
    const choice = choices.find((each) => each === value);
    if (choice === undefined) throw this.#invalid(name, `must be ${choices.join(' or ')}`, value);
    return choice;
  }

  invalid(name: string, problem: string): Error {
    return this.#invalid(name, problem, this.#values[name]);
  }

  /** @param problem - why the task cannot run as the requested user */
  refusedUser(problem: string): Error {
    return clientError(
      { code: 'DRIVER_CONFIG_INVALID', driver: this.#driver, setting: 'user' },
      `${this.#driver}: ${problem}`,
    );
  }

  #invalid(name: string, problem: string, value: unknown): Error {
    return clientError(
      { code: 'DRIVER_CONFIG_INVALID', driver: this.#driver, setting: name },
      `${this.#driver}: config.${name} ${problem}, got ${value === undefined ? 'nothing' : encodeJson(value)}`,
    );
  }
}
