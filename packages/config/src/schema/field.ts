import { parseByteSize } from '@steppe/domain';
import { parseGoDuration, Secret as SecretValue, type Secret } from '@steppe/values';

/** A free-form setting in its JSON form. */
export type FreeForm = null | boolean | number | string | readonly FreeForm[] | { readonly [key: string]: FreeForm };

/** Options common to all kinds of settings. */
interface FieldBase {
  /** Name in `GET /v1/agent/self`; by default derived from the key. `false` omits the setting. */
  readonly wire?: string | false;
  /** Whether a running agent can reload the setting. Default false: it needs a restart. */
  readonly reload?: boolean;
  /** Whether agents accept the setting but ignore it; a warning lists such settings. */
  readonly hasNoEffect?: boolean;
  /** Whether unknown keys in this block and below it are warnings instead of errors, because Nomad ignores them. */
  readonly isOpen?: boolean;
  /** Whether the API shows the default value as `null`. */
  readonly nullByDefault?: boolean;
}

export interface StringField extends FieldBase {
  readonly kind: 'string';
  readonly default: string;
  /** The allowed values, in lower case; input is case-insensitive. */
  readonly oneOf?: readonly string[];
  /** Whether the value may contain a credential; it is then redacted. */
  readonly secret?: boolean;
  /** The pattern that the value must match, and the error message if it does not. */
  readonly pattern?: RegExp;
  readonly problem?: string;
}
export interface SecretField extends FieldBase {
  readonly kind: 'secret';
}
/** A boolean that later sources can only switch on. */
export interface BoolField extends FieldBase {
  readonly kind: 'bool';
  /** A default of `undefined` lets readers tell an absent setting from `false`. */
  readonly default: boolean | undefined;
  /** Whether the only other spellings are the strings `true`, `false`, `1` and `0`. */
  readonly isStrict?: boolean;
}
/** A boolean that later sources can set either way. */
export interface NullableBoolField extends FieldBase {
  readonly kind: 'nullableBool';
  /** `undefined` leaves the choice to something else. */
  readonly default: boolean | undefined;
}
export interface IntField extends FieldBase {
  readonly kind: 'int';
  readonly default: number;
  readonly min: number;
  readonly max: number;
  /** Whether it may have a fraction. */
  readonly isFractional?: boolean;
  /** Whether a later source can override another value with zero. Default false: zero counts as not set. */
  readonly zeroCounts?: boolean;
}
/** An integer for which zero is a distinct value: `undefined` until a source sets it. */
export interface NullableIntField extends FieldBase {
  readonly kind: 'nullableInt';
  readonly min: number;
  readonly max: number;
}
/** Stored as milliseconds, written as a Go duration. */
export interface DurationField extends FieldBase {
  readonly kind: 'duration';
  readonly default: number;
  readonly min: number;
  /** Whether the API shows a duration string instead of nanoseconds. */
  readonly wireText?: boolean;
  /** Start of the error message for an invalid duration; default `<key> can't parse time duration <text>`. */
  readonly parseError?: string;
  /** Whether a later source can override another value with zero. Default false: zero counts as not set. */
  readonly zeroCounts?: boolean;
}
/** Stored as bytes, written with a unit such as `1M`. */
export interface SizeField extends FieldBase {
  readonly kind: 'size';
  readonly default: number;
}
export interface StringsField extends FieldBase {
  readonly kind: 'strings';
  readonly default: readonly string[];
  readonly merge: 'append' | 'replace';
  /** The list must name one or more of these, and nothing else. */
  readonly someOf?: readonly string[];
  /** Whether an empty list replaces the earlier one, instead of counting as omitted. Default false. */
  readonly emptyCounts?: boolean;
  /** Whether the API shows an empty list as `[]` instead of `null`. */
  readonly isNeverNull?: boolean;
}
export interface StringMapField extends FieldBase {
  readonly kind: 'stringMap';
}
export interface FreeField extends FieldBase {
  readonly kind: 'free';
  /** Settings that the API always shows, with their defaults, by API name. */
  readonly shown?: Readonly<Record<string, FreeForm>>;
  /** The schema of the setting, used only to report errors with their lines. Default: anything is accepted. */
  readonly contents?: Block;
  /** Whether it must be a block, in which labels become keys, and whose nested blocks are merged too. */
  readonly isPlain?: boolean;
}
export interface BlockField<B extends Block = Block> extends FieldBase {
  readonly kind: 'block';
  readonly block: B;
  /** `settings` merges each setting by its own rule; `whole` replaces the earlier block. */
  readonly merge: 'settings' | 'whole';
  /** Values that the presence of the block implies for settings it omits, by TypeScript name. */
  readonly implied?: Readonly<Record<string, unknown>>;
}
/** Blocks identified by their label or `name`; a later block is merged into the earlier one of the same name. */
export interface NamedBlocksField<B extends Block = Block> extends FieldBase {
  readonly kind: 'namedBlocks';
  readonly block: B;
  /** Optional settings that come from the environment. Code can set them too, but files cannot. */
  readonly keyless?: Block;
  /** Name of a block without one; if not empty, a block of that name always exists. */
  readonly defaultName: string;
  /** Aliases of block names. Errors in their `config` are only warnings, because earlier releases did not read it. */
  readonly aliases?: Readonly<Record<string, string>>;
  /** What the setting `config` of a block may contain, by the block's name. Without an entry, it may contain anything. */
  readonly contents?: Readonly<Record<string, Block>>;
}

export type Field =
  | StringField
  | SecretField
  | BoolField
  | NullableBoolField
  | IntField
  | NullableIntField
  | DurationField
  | SizeField
  | StringsField
  | StringMapField
  | FreeField
  | BlockField
  | NamedBlocksField;

/** The settings of a block by their key in a file. */
export interface Block {
  readonly [key: string]: Field;
}

type Camel<S extends string> = S extends `${infer Head}_${infer Tail}` ? `${Head}${Capitalize<Camel<Tail>>}` : S;

/** Name of a setting in TypeScript: camel case, with a unit suffix for durations and sizes. */
export type FieldName<Key extends string, F> = F extends { readonly kind: 'duration' }
  ? `${Camel<Key>}Ms`
  : F extends { readonly kind: 'size' }
    ? `${Camel<Key>}Bytes`
    : Camel<Key>;

export type FieldValue<F> = F extends StringField
  ? string
  : F extends SecretField
    ? Secret
    : F extends BoolField | NullableBoolField
      ? boolean | (F extends { readonly default: undefined } ? undefined : never)
      : F extends NullableIntField
        ? number | undefined
        : F extends IntField | DurationField | SizeField
          ? number
          : F extends StringsField
            ? readonly string[]
            : F extends StringMapField
              ? Readonly<Record<string, string>>
              : F extends FreeField
                ? FreeForm
                : F extends BlockField<infer B>
                  ? ConfigOf<B>
                  : F extends NamedBlocksField<infer B>
                    ? readonly (ConfigOf<B> & { readonly name: string })[]
                    : never;

/** The TypeScript type of a {@link Block} with every default filled in. */
export type ConfigOf<B> = { readonly [Key in keyof B & string as FieldName<Key, B[Key]>]: FieldValue<B[Key]> };

export const string = (fallback = '', options: Omit<StringField, 'kind' | 'default'> = {}): StringField => ({
  kind: 'string',
  default: fallback,
  ...options,
});
export const secret = (options: FieldBase = {}): SecretField => ({ kind: 'secret', ...options });
export const bool = (options: Partial<Omit<BoolField, 'kind' | 'default'>> = {}): BoolField => ({
  kind: 'bool',
  default: false,
  ...options,
});
export const nullableBool = (fallback: boolean | undefined, options: FieldBase = {}): NullableBoolField => ({
  kind: 'nullableBool',
  default: fallback,
  ...options,
});
export const int = (fallback = 0, options: Partial<Omit<IntField, 'kind' | 'default'>> = {}): IntField => ({
  kind: 'int',
  default: fallback,
  min: 0,
  max: 2 ** 53 - 1,
  ...options,
});
export const nullableInt = (options: Partial<Omit<NullableIntField, 'kind'>> = {}): NullableIntField => ({
  kind: 'nullableInt',
  min: 0,
  max: 2 ** 31 - 1,
  ...options,
});
export const duration = (
  fallback = '0s',
  options: Partial<Omit<DurationField, 'kind' | 'default'>> = {},
): DurationField => ({
  kind: 'duration',
  default: Number(parseGoDuration(fallback)) / 1e6,
  min: 0,
  ...options,
});
export const size = (fallback: string, options: FieldBase = {}): SizeField => ({
  kind: 'size',
  default: parseByteSize(fallback),
  ...options,
});
export const strings = (merge: 'append' | 'replace', options: Partial<StringsField> = {}): StringsField => ({
  kind: 'strings',
  default: [],
  merge,
  ...options,
});
export const stringMap = (options: FieldBase = {}): StringMapField => ({ kind: 'stringMap', ...options });
export const free = (options: Omit<FreeField, 'kind'> = {}): FreeField => ({ kind: 'free', ...options });
export const block = <B extends Block>(
  settings: B,
  options: Partial<Omit<BlockField<B>, 'kind' | 'block'>> = {},
): BlockField<B> => ({
  kind: 'block',
  block: settings,
  merge: 'settings',
  ...options,
});
export const namedBlocks = <B extends Block>(
  settings: B,
  options: Partial<Omit<NamedBlocksField<B>, 'kind' | 'block'>> = {},
): NamedBlocksField<B> => ({ kind: 'namedBlocks', block: settings, defaultName: '', ...options });

/** Marks a Nomad setting that Steppe accepts but ignores. */
export const noEffect = <F extends Field>(field: F): F => ({ ...field, hasNoEffect: true });

/** Name of a setting in TypeScript, as computed by {@link ConfigOf}. */
export function fieldName(key: string, field: Field): string {
  const camel = key.replace(/_([a-z0-9])/g, (_, letter: string) => letter.toUpperCase());
  if (field.kind === 'duration') return `${camel}Ms`;
  return field.kind === 'size' ? `${camel}Bytes` : camel;
}

/** The value of a setting that no source contains. */
export function defaultOf(field: Field): unknown {
  switch (field.kind) {
    case 'secret':
      return new SecretValue('');
    case 'nullableInt':
      return undefined;
    case 'stringMap':
      return {};
    case 'free':
      return null;
    case 'block':
      return defaultsOf(field.block);
    case 'namedBlocks':
      return field.defaultName === '' ? [] : [{ ...defaultsOf(field.block), name: field.defaultName }];
    default:
      return field.default;
  }
}

/** A block with all its default values. */
export function defaultsOf<B extends Block>(settings: B): ConfigOf<B> {
  const entries = Object.entries(settings).map(([key, field]) => [fieldName(key, field), defaultOf(field)]);
  return Object.fromEntries(entries) as ConfigOf<B>;
}
