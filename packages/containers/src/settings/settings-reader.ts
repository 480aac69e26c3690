import { isObject } from '@steppe/values/internal';

/** Settings whose names and types have not been checked. */
export type Fields = Readonly<Record<string, unknown>>;

/**
 * Reads untyped settings: driver settings of a task, and `plugin` blocks. Accepts what the job language accepts:
 * numbers and booleans as strings, blocks as objects or lists of objects, and maps in the same forms. Collects all
 * problems, with Nomad's messages.
 */
export class SettingsReader {
  readonly #values: Fields;
  readonly #problems: string[] = [];
  readonly #known = new Set<string>();

  constructor(values: Fields) {
    this.#values = values;
  }

  /** Problems of all settings read so far, and unknown settings. */
  problems(): readonly string[] {
    const unknown = Object.keys(this.#values).filter((name) => !this.#known.has(name));
    return [
      ...unknown.map((name) => `Invalid label: No argument or block type is named ${JSON.stringify(name)}.`),
      ...this.#problems,
    ];
  }

  has(name: string): boolean {
    return this.#take(name) !== undefined;
  }

  requiredText(name: string): string {
    if (!this.has(name)) {
      this.#problems.push(
        `Missing required argument: The argument ${JSON.stringify(name)} is required, but no definition was found.`,
      );
    }
    return this.text(name);
  }

  text(name: string, fallback = ''): string {
    const value = this.#take(name);
    if (value === undefined) return fallback;
    return scalarText(value) ?? this.#reportWrongType(name, 'string required', fallback);
  }

  flag(name: string, fallback = false): boolean {
    const value = this.#take(name);
    if (value === undefined) return fallback;
    if (typeof value === 'boolean') return value;
    const known = new Map([
      ['true', true],
      ['1', true],
      ['false', false],
      ['0', false],
    ]);
    const flag = typeof value === 'string' ? known.get(value) : undefined;
    return flag ?? this.#reportWrongType(name, 'a bool is required', fallback);
  }

  /** @param fallback - default: 0 */
  number(name: string, fallback = 0): number {
    const value = this.#take(name);
    if (value === undefined) return fallback;
    const number = typeof value === 'string' && value.trim() !== '' ? Number(value) : value;
    if (typeof number === 'number' && Number.isFinite(number)) return number;
    return this.#reportWrongType(name, 'a number is required', fallback);
  }

  texts(name: string): readonly string[] {
    const value = this.#take(name);
    if (value === undefined) return [];
    if (!Array.isArray(value)) {
      return this.#reportWrongType(name, `list of string required, but have ${kindOf(value)}`, []);
    }
    const texts = value.map((item: unknown) => (item === null ? '' : scalarText(item)));
    const known = texts.filter((text) => text !== undefined);
    return known.length === texts.length ? known : this.#reportWrongType(name, 'list of string required', []);
  }

  /** A list of strings, or a single string. */
  textOrTexts(name: string): readonly string[] {
    return Array.isArray(this.#take(name)) ? this.texts(name) : [this.text(name)].filter((text) => text !== '');
  }

  /** A map of strings. The maps of a list are merged; later values win. */
  map(name: string): Readonly<Record<string, string>> {
    const entries = this.#objects(name).flatMap((object) => Object.entries(object));
    const texts = entries.map(([key, value]) => [key, scalarText(value)] as const);
    const known = texts.filter((entry): entry is readonly [string, string] => entry[1] !== undefined);
    return known.length === texts.length
      ? Object.fromEntries(known)
      : this.#reportWrongType(name, 'map of string required', {});
  }

  /** Reads each block of this name. */
  blocks<T>(name: string, read: (block: SettingsReader) => T): readonly T[] {
    return this.#objects(name).map((object) => {
      const block = new SettingsReader(object);
      const result = read(block);
      this.#problems.push(...block.problems());
      return result;
    });
  }

  /** Reads a block that may occur once; several are merged. Without it, all its settings have their defaults. */
  block<T>(name: string, read: (block: SettingsReader) => T): T {
    const merged: Fields = Object.fromEntries(this.#objects(name).flatMap((object) => Object.entries(object)));
    const block = new SettingsReader(merged);
    const result = read(block);
    this.#problems.push(...block.problems());
    return result;
  }

  #objects(name: string): readonly Fields[] {
    const value = this.#take(name);
    if (value === undefined) return [];
    const objects = (Array.isArray(value) ? value : [value]).filter((item: unknown) => item !== null);
    const known = objects.filter(isObject);
    return known.length === objects.length ? known : this.#reportWrongType(name, 'object required', []);
  }

  #take(name: string): unknown {
    this.#known.add(name);
    return this.#values[name] ?? undefined;
  }

  #reportWrongType<T>(name: string, problem: string, fallback: T): T {
    this.#problems.push(
      `Incorrect attribute value type: Inappropriate value for attribute ${JSON.stringify(name)}: ${problem}.`,
    );
    return fallback;
  }
}

const scalarText = (value: unknown): string | undefined =>
  typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean' ? `${value}` : undefined;

/** Type names of the job language. */
const kindOf = (value: unknown): string => {
  if (typeof value === 'boolean') return 'bool';
  return typeof value === 'object' ? 'object' : typeof value;
};
