import { goQuote, shorten, similarWord } from '@steppe/values';
import { isObject, type ConfigSchema } from '@steppe/values/internal';
import { parseDuration } from '../document/durations.js';
import type { DocumentBlock, DocumentValue } from '../document/job-document.js';
import { MAX_DEPTH } from '../document/read-job-document.js';
import { DRIVER_CONFIGS } from '../driver-settings.js';
import { checkWithSchema } from '../driver-warnings.js';
import { hasExpression } from '../refusals/config-values.js';
import type { BlockType, ValueType } from './value-type.js';

type Driver = BlockType | ConfigSchema | true;

interface Place {
  readonly path: string;
  /** The objects around the value. */
  readonly parents: readonly unknown[];
  /** Whether a driver reads the value. Nodes then interpolate it, and durations stay strings. */
  readonly isSetting?: boolean;
}

const ANY: ValueType = { kind: 'any' };
const EXPECTED = {
  text: 'a string',
  integer: 'an integer',
  decimal: 'a number',
  flag: 'true or false',
  duration: 'a duration with a unit, such as "10s"',
  scalar: 'a string, a number or a boolean',
  any: 'a JSON value',
};

/** Converts a job definition to the API's JSON, and collects the mistakes that a type check would find. */
export class DefinitionReader {
  readonly problems: { readonly path: string; readonly message: string }[] = [];
  readonly #drivers: ReadonlyMap<string, Driver>;

  constructor(drivers: Readonly<Record<string, ConfigSchema | true>>) {
    this.#drivers = new Map<string, Driver>([...Object.entries(DRIVER_CONFIGS), ...Object.entries(drivers)]);
  }

  readBlock(type: BlockType, given: unknown, place: Place): DocumentBlock | undefined {
    if (!isPlainObject(given)) return this.#mismatch(place, 'an object', given);
    const block: Record<string, DocumentValue> = {};
    const missing = new Set(type.required?.filter((name) => (given[name] ?? '') === ''));
    const isTask = type.name === 'Task';
    for (const [name, value] of Object.entries(given)) {
      const inner = below(place, `.${shorten(name)}`, given);
      const field = Object.hasOwn(type.fields, name) ? type.fields[name] : undefined;
      if (field === undefined) {
        const similar = similarField(name, type);
        if (similar !== undefined) missing.delete(similar);
        this.#report(inner, `is unknown${suggestion(similar)}`);
      } else if (value !== undefined && value !== null && !(isTask && name === 'Config')) {
        block[name] = this.#read(field, value, inner);
      }
    }
    for (const name of missing) this.#report(below(place, `.${name}`, given), 'is required');
    if (isTask) block['Config'] = this.#readConfig(given, place);
    // HCL has this default, but the API does not.
    if ('Operand' in type.fields) block['Operand'] ??= '=';
    return block;
  }

  #readConfig(task: Readonly<Record<string, unknown>>, ofTask: Place): DocumentBlock | undefined {
    const name = task['Driver'];
    if (typeof name !== 'string' || name === '') return undefined;
    const driver = this.#drivers.get(name);
    if (driver === undefined) {
      const hint = suggestion(similarWord(name, this.#drivers.keys()));
      const expected = 'a built-in driver, or one in the option "drivers" of defineJob';
      return this.#mismatch(below(ofTask, '.Driver', task), expected, name, hint);
    }
    const given = task['Config'] ?? {};
    const place = { ...below(ofTask, '.Config', task), isSetting: true };
    if (driver !== true && !('~standard' in driver)) return this.readBlock(driver, given, place);
    const config = this.#readMap({ of: ANY }, given, place);
    if (driver === true || config === undefined) return config;
    for (const problem of checkWithSchema({ driver: name, config }, driver).problems) {
      this.#report(place, `is invalid: ${problem}`);
    }
    return config;
  }

  #read(type: ValueType, given: unknown, place: Place): DocumentValue {
    if (place.parents.includes(given)) return this.#report(place, 'is a circular reference');
    if (place.parents.length > MAX_DEPTH) return this.#report(place, `is nested more than ${MAX_DEPTH} levels deep`);
    const isInterpolated = place.isSetting === true && hasExpression(given);
    switch (type.kind) {
      case 'block':
        return this.readBlock(type, given, place);
      case 'map':
        return this.#readMap(type, given, place);
      case 'list':
        return this.#readList(type.of, given, place);
      case 'oneOrList':
        return Array.isArray(given) ? this.#readList(type.of, given, place) : this.#read(type.of, given, place);
      case 'choice':
        return isInterpolated ? String(given) : this.#readChoice(type.choices, given, place);
      case 'any':
        if (Array.isArray(given)) return this.#readList(ANY, given, place);
        if (isPlainObject(given)) return this.#readMap({ of: ANY }, given, place);
        return given === null || isScalar(given) ? given : this.#mismatch(place, EXPECTED.any, given);
      default:
        if (!isScalar(given) || !(isInterpolated || fits(type.kind, given))) {
          return this.#mismatch(place, EXPECTED[type.kind], given, isConverted(type, given) ? CONVERTED : '');
        }
        return type.kind === 'duration' && place.isSetting !== true ? parseDuration(given) : given;
    }
  }

  #readChoice(choices: readonly string[], given: unknown, place: Place): string | undefined {
    if (typeof given === 'string' && choices.includes(given)) return given;
    return this.#mismatch(place, `one of ${choices.map((choice) => goQuote(choice)).join(', ')}`, given);
  }

  #readList(of: ValueType, given: unknown, place: Place): DocumentValue {
    if (!Array.isArray(given)) return this.#mismatch(place, 'an array', given);
    return Array.from(given, (item, index) => this.#read(of, item, below(place, `[${index}]`, given)));
  }

  #readMap(
    { of, label }: { readonly of: ValueType; readonly label?: string | undefined },
    given: unknown,
    place: Place,
  ): DocumentBlock | undefined {
    if (!isPlainObject(given)) return this.#mismatch(place, 'an object', given);
    // Untyped settings may be optional. In other maps, `undefined` is usually an environment variable that is not set.
    const entries = Object.entries(given).filter(([, value]) => value !== undefined || of.kind !== 'any');
    return Object.fromEntries(
      entries.map(([key, value]) => {
        const item = label !== undefined && isPlainObject(value) ? { ...value, [label]: value[label] ?? key } : value;
        return [key, this.#read(of, item, below(place, `.${shorten(key)}`, given))];
      }),
    );
  }

  #mismatch(place: Place, expected: string, given: unknown, hint = ''): undefined {
    return this.#report(place, `must be ${expected}, got ${describe(given)}${hint}`);
  }

  #report({ path }: Place, problem: string): undefined {
    this.problems.push({ path, message: `${path} ${problem}` });
  }
}

const CONVERTED = '. If this is part of a result of defineJob, combine the definitions first, and call it last';
const isConverted = ({ kind }: ValueType, given: unknown): boolean => kind === 'duration' && Number(given) >= 1e8;

const below = (place: Place, step: string, parent: unknown): Place => ({
  ...place,
  path: place.path + step,
  parents: [...place.parents, parent],
});

/** A `Map`, a `Date` or a promise would lose its content. `process.env` and objects of other realms count as plain. */
const isPlainObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  isObject(value) && tagOf(value) === 'Object';

const tagOf = (value: unknown): string => Object.prototype.toString.call(value).slice('[object '.length, -1);

const isScalar = (value: unknown): value is string | number | boolean =>
  typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value);

function fits(kind: keyof typeof EXPECTED, value: string | number | boolean): boolean {
  if (kind === 'integer') return Number.isSafeInteger(value);
  if (kind === 'duration') return parseDuration(value) !== undefined;
  if (kind === 'text') return typeof value === 'string';
  if (kind === 'flag') return typeof value === 'boolean';
  return kind !== 'decimal' || typeof value === 'number';
}

function describe(value: unknown): string {
  if (typeof value === 'string') return goQuote(shorten(value));
  if (typeof value === 'number' || typeof value === 'boolean' || value === undefined || value === null)
    return `${value}`;
  return `a value of type ${tagOf(value)}`;
}

/** Also finds a field by its key in HCL, such as `GetterSource` for `source`. */
function similarField(wrong: string, { fields, hclNames = {} }: BlockType): string | undefined {
  const names = Object.keys(fields);
  const similar = similarWord(wrong, [...names, ...Object.values(hclNames)]);
  return similar === undefined ? undefined : names.findLast((name) => name === similar || hclNames[name] === similar);
}

const suggestion = (word: string | undefined): string => (word === undefined ? '' : `. Did you mean ${goQuote(word)}?`);
