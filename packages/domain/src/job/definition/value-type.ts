/** The type of a value in a job definition. Both the checks of `defineJob` and its TypeScript types follow from it. */
export type ValueType =
  | { readonly kind: 'text' | 'integer' | 'decimal' | 'flag' | 'duration' | 'any' }
  /** A string, or a number or boolean that the driver converts to one. */
  | { readonly kind: 'scalar' }
  | { readonly kind: 'choice'; readonly choices: readonly string[] }
  | { readonly kind: 'list' | 'oneOrList'; readonly of: ValueType }
  /** `label` is the field of each value that gets its key. */
  | { readonly kind: 'map'; readonly of: ValueType; readonly label?: string | undefined }
  | BlockType;

export interface BlockType {
  readonly kind: 'block';
  readonly name?: string | undefined;
  readonly fields: Readonly<Record<string, ValueType>>;
  readonly required?: readonly string[];
  /** The keys that HCL has for the fields. */
  readonly hclNames?: Readonly<Record<string, string>>;
}
