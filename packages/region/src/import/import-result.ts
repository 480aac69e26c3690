/** What an import did with one object. */
export interface ImportResult {
  /** Identifies the object among those of its kind; empty if it could not be decoded. */
  readonly key: string;
  /** `conflict`: the region has another version, which is kept. `refused`: the object is not valid here. */
  readonly outcome: 'created' | 'updated' | 'unchanged' | 'conflict' | 'refused';
  /** The cause of a conflict or a refusal. */
  readonly reason?: string;
  /** The parts of the object that were not copied. */
  readonly omissions?: readonly string[];
}

export interface ImportOptions {
  /** Whether the source wins a conflict. */
  readonly overwrite: boolean;
}
