import type { Secret } from '@steppe/values';
import type { AGENT_SCHEMA } from './agent-schema.js';
import type { BlockField, FieldName, FieldValue, FreeField, NamedBlocksField, SecretField } from './field.js';

/** The fields of a block by their names in TypeScript. */
type Fields<B> = { readonly [Key in keyof B & string as FieldName<Key, B[Key]>]: B[Key] };

type SettingsOf<B> = { readonly [Name in keyof Fields<B>]?: Setting<Fields<B>[Name]> | undefined };

type Setting<F> =
  F extends BlockField<infer B>
    ? SettingsOf<B>
    : F extends NamedBlocksField<infer B>
      ? readonly (SettingsOf<B> & { readonly name: string })[]
      : F extends SecretField
        ? Secret | string
        : F extends FreeField
          ? unknown
          : FieldValue<F>;

/** Any part of an `AgentConfig`. Secrets may be strings. */
export type AgentSettings = SettingsOf<typeof AGENT_SCHEMA>;

/** No value has this type, so the compiler's message shows the key. */
interface UnknownSetting<Name> {
  readonly unknownSetting: Name;
}

/** What `Given` must be to fit the block `B`. A `Record<string, …>` fits at any depth: only run time can tell. */
type Fitting<Given, B, Others = never> = string extends keyof Given
  ? unknown
  : {
      readonly [Name in keyof Given]: Name extends keyof Fields<B>
        ? FittingValue<Given[Name], Fields<B>[Name]>
        : Name extends Others
          ? unknown
          : UnknownSetting<Name>;
    };

type FittingValue<Given, F> = unknown extends Given
  ? unknown
  : Given extends undefined
    ? undefined
    : F extends BlockField<infer B>
      ? object & Fitting<Given, B>
      : F extends NamedBlocksField<infer B>
        ? Given extends readonly (infer Item)[]
          ? readonly Fitting<Item, B, 'name' | 'settings'>[]
          : Setting<F>
        : Setting<F>;

/** `Given`, unless it has a key or a value that {@link AgentSettings} does not allow. The last part lets editors complete keys. */
export type CheckedSettings<Given> = Given &
  Fitting<Given, typeof AGENT_SCHEMA, 'devMode' | 'files'> & { readonly [Name in keyof AgentSettings]?: unknown };
