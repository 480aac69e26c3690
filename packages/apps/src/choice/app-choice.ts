import type { PackageSettings } from '../project/package-settings.js';
import type { Strings } from '../record/app-spec.js';
import type { Caller } from '../terms.js';

/** The app that a command or a program refers to, with its settings. */
export interface AppChoice {
  readonly caller: Caller;
  readonly name: string;
  readonly settings: PackageSettings;
  /** The keys of the settings that do not come from `package.json`. */
  readonly overridden: readonly string[];
  /** The `region` and `namespace`, if the user has chosen them. */
  readonly scope: Strings;
  /** The requested target, if only the deployed job can confirm that the app with this name belongs to it. */
  readonly claimedTarget: string | undefined;
  /** The namespace of the environment, if `package.json` overrides it. */
  readonly ignoredNamespace: string | undefined;
}
