import type { Value } from '../values/value.js';

/** Permitted arguments and blocks of a block. For a misspelled argument, the first similar one is suggested. */
export interface BlockShape {
  readonly attributes: Readonly<Record<string, AttributeShape>>;
  readonly blocks: Readonly<Record<string, NestedShape>>;
}

export interface AttributeShape {
  /**
   * Converts a value to the form that the application needs, see `readers.ts`.
   * @throws `UnsuitableValueError` or `ConversionError`
   */
  readonly read: (value: Value) => unknown;
  readonly isRequired?: boolean;
  /** Whether the argument is read as an expression, which is not evaluated. */
  readonly isExpression?: boolean;
}

export interface NestedShape {
  readonly shape: ContentShape;
  /** Names of the labels in errors; none by default. */
  readonly labels?: readonly string[];
  /** Whether there may be several blocks with the same labels. */
  readonly isRepeated?: boolean;
}

/**
 * `free` permits any arguments and blocks, and returns them as plain JavaScript values. A block becomes a list of
 * objects, and so does an argument written as an object. `each` permits arguments with any name, which are all read in
 * the same way.
 */
export type ContentShape = BlockShape | 'free' | { readonly each: AttributeShape };
