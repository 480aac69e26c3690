/**
 * How a field is written in a job file, and which JSON value it has if omitted. By default, a field has its JSON name
 * in snake case (`MaxParallel`: `max_parallel`), may be omitted, and is `null` until defaults are filled in.
 */
export interface WrittenForm {
  /** Name of the key or block. */
  readonly name?: string;
  /** Whether the field exists only in JSON. */
  readonly isJsonOnly?: boolean;
  /** Whether the block has a label, and the JSON field for it. */
  readonly label?: string;
  /** Whether the JSON always has a value: the zero value of the type if none is given. `null` is then an error in a job file. */
  readonly isAlways?: boolean;
  readonly isRequired?: boolean;
  /** Whether the field stays `null` when defaults are filled in, and gets its zero value only in the stored job. */
  readonly isFilledLate?: boolean;
  /** The valid values of a string. Only `defineJob` refuses others while reading; otherwise the checks of jobs do. */
  readonly choices?: readonly string[];
  /** Size of an integer in bits; default 64. */
  readonly bits?: number;
  /** Whether a map of texts can be given as an argument, in addition to a block or instead of one. */
  readonly asArgument?: 'also' | 'only';
}
