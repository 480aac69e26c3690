/**
 * A value in a template, with the types of Go that users can tell apart: `undefined` is a missing value, `null` is nil,
 * numbers are `float64`, and bigints are `int`. Strings and booleans are themselves.
 */
export type GoValue = undefined | null | string | boolean | number | bigint | GoInteger | GoList | GoMap | GoObject;

/** A map key; only maps from YAML have non-string keys. */
export type GoKey = string | bigint | number | boolean | null;

/** An integer whose type is not `int`, or one that may represent a float. */
export class GoInteger {
  readonly type: 'int' | 'int64' | 'uint64' | 'uint8' | 'int32';
  readonly value: bigint;
  /** Whether it can be used like a float, because JSON does not tell `2` from `2.0`. */
  readonly isFloatToo: boolean;

  constructor(type: GoInteger['type'], value: bigint, { isFloatToo = false } = {}) {
    this.type = type;
    this.value = value;
    this.isFloatToo = isFloatToo;
  }
}

/** A slice. */
export class GoList {
  /** Go's name of the type of its elements, such as `string` or `interface {}`. */
  readonly elementType: string;
  readonly items: readonly GoValue[];
  readonly members?: GoMembers;

  constructor(elementType: string, items: readonly GoValue[], members?: GoMembers) {
    this.elementType = elementType;
    this.items = items;
    if (members !== undefined) this.members = members;
  }
}

/** A nil slice, which differs from an empty one only in JSON. */
export class NilList extends GoList {}

/** Members of a value other than its content. */
export interface GoMembers {
  /** The Go type name, for named types. */
  readonly type?: string;
  /** Functions that are called like fields. */
  readonly methods?: Readonly<Record<string, GoFunction>>;
  /** The value of a missing key; by default the empty string for string maps, and no value for others. */
  readonly missing?: GoValue;
}

export class GoMap {
  readonly keyType: string;
  readonly valueType: string;
  readonly entries: ReadonlyMap<GoKey, GoValue>;
  readonly members: GoMembers;

  constructor(
    { keyType = 'string', valueType }: { readonly keyType?: string; readonly valueType: string },
    entries: ReadonlyMap<GoKey, GoValue>,
    members: GoMembers = {},
  ) {
    this.keyType = keyType;
    this.valueType = valueType;
    this.entries = entries;
    this.members = members;
  }
}

export class NilMap extends GoMap {}

export function nilIfEmpty(value: GoList | GoMap): GoList | GoMap {
  if (value instanceof GoMap) return value.entries.size === 0 ? new NilMap(value, new Map(), value.members) : value;
  return value.items.length === 0 ? new NilList(value.elementType, [], value.members) : value;
}

/** A struct, or a pointer to one. */
export class GoObject {
  /** Go's name of the type, such as `*dependency.NomadService`. */
  readonly type: string;
  /** In the order in which they are printed. */
  readonly fields: Readonly<Record<string, GoValue>>;
  readonly methods: Readonly<Record<string, GoFunction>>;
  /** What `print` and `%s` show instead of the fields. */
  readonly text: string | undefined;
  /** What is encoded as JSON instead of the fields. */
  readonly json: GoValue;

  constructor(
    type: string,
    fields: Readonly<Record<string, GoValue>>,
    {
      methods = {},
      text,
      json,
    }: {
      readonly methods?: Readonly<Record<string, GoFunction>>;
      readonly text?: string | undefined;
      readonly json?: GoValue;
    } = {},
  ) {
    this.type = type;
    this.fields = fields;
    this.methods = methods;
    this.text = text;
    this.json = json;
  }
}

/** The types of parameters, and what a function receives for each. */
export interface ParameterValues {
  string: string;
  bool: boolean;
  int: bigint;
  int64: bigint;
  float64: number;
  '[]string': readonly string[];
  '[]interface {}': readonly GoValue[];
  'map[string]interface {}': GoMap;
  'map[string]string': GoMap;
  /** Any integer or float. */
  number: bigint | GoInteger | number;
  /** Any value, which may be missing. */
  'interface {}': GoValue;
  /** Any list. */
  list: GoList;
}

export type ParameterType = keyof ParameterValues;

/** A function that templates can call. The evaluator checks the number and the types of the arguments before each call. */
export interface GoFunction {
  readonly parameters: readonly ParameterType[];
  /** The type of the variadic arguments; `undefined` if there are none. */
  readonly rest: ParameterType | undefined;
  /** @throws an `Error` whose message the user sees after `error calling NAME: ` */
  call(args: readonly GoValue[]): GoValue;
}

/** The type of a value as Go's `%T` shows it. */
export function typeName(value: GoValue): string {
  if (value === undefined || value === null) return '<nil>';
  if (typeof value === 'string') return 'string';
  if (typeof value === 'boolean') return 'bool';
  if (typeof value === 'number') return 'float64';
  if (typeof value === 'bigint') return 'int';
  if (value instanceof GoList) return value.members?.type ?? `[]${value.elementType}`;
  if (value instanceof GoMap) return value.members.type ?? `map[${value.keyType}]${value.valueType}`;
  return value.type;
}

/** A list of values of any type, as decoded from JSON. */
export const anyList = (items: readonly GoValue[]): GoList => new GoList('interface {}', items);

export const textList = (items: readonly string[]): GoList => new GoList('string', items);

/** A map from strings to values of any type, as decoded from JSON. */
export const anyMap = (entries: Iterable<readonly [string, GoValue]>): GoMap =>
  new GoMap({ valueType: 'interface {}' }, new Map(entries));

export const textMap = (entries: Iterable<readonly [string, string]>): GoMap =>
  new GoMap({ valueType: 'string' }, new Map(entries));

/** The value of an integer of any type; `undefined` for all others. */
export function integerOf(value: GoValue): bigint | undefined {
  if (typeof value === 'bigint') return value;
  // An integer with methods is an object that is encoded as that integer.
  const plain = value instanceof GoObject ? value.json : value;
  return plain instanceof GoInteger ? plain.value : undefined;
}

/** The result of looking up a missing key. */
export const missingValue = ({ members, valueType }: GoMap): GoValue =>
  members.missing ?? (valueType === 'string' ? '' : null);
