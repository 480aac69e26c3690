/** A test, by its file below the repository's root and its title. */
export interface TestReference {
  readonly file: string;
  readonly name: string;
}

/** Keys are paths as users write them, such as `job.group.service.canary_tags` or `agent.client.alloc_dir`. */
interface Keys {
  readonly keys: readonly string[];
}

/** Keys whose effect a test observes from outside. Reading a value back does not count, unless that is its purpose. */
export interface EffectiveSettings extends Keys {
  readonly effect: TestReference;
}

/** Keys that produce a warning when they are used. */
export interface UnsupportedSettings extends Keys {
  /** `ignored`: everything else works; `not placed`: the group gets no new allocations; `refused`: an error. */
  readonly outcome: 'ignored' | 'not placed' | 'refused';
  /** The limit or the reason, for `docs/reference/missing.md`. */
  readonly note: string;
}

export type SettingRow = EffectiveSettings | UnsupportedSettings;
