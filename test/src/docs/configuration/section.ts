/** The effect of a key. The second element says what applies while a key whose default is empty or zero is not set. */
type Description = string | readonly [effect: string, unset: string];

/** A heading of `docs/reference/configuration.md` and its table. */
export interface Section {
  /** The path of the block; empty for the top level of a file. */
  readonly block: string;
  /** Default: the path. */
  readonly title?: string;
  readonly opening: string;
  /** The block of another section, whose rows this one names instead of repeating them. */
  readonly resembles?: string;
  /** By their paths below the block, in the order of the table. */
  readonly keys: Readonly<Record<string, Description>>;
}
