import type { PackageSettings } from '../project/package-settings.js';
import type { Strings } from '../record/app-spec.js';
import type { Caller } from '../terms.js';

/** Which app a command or a program means. */
export interface AppChoice {
  readonly caller: Caller;
  readonly name: string;
  readonly settings: PackageSettings;
  /** The keys of those that are not from `package.json`. */
  readonly overridden: readonly string[];
  /** The `region` and `namespace`, if the user has chosen them. */
  readonly scope: Strings;
  /** The target, if only the job can tell whether the name is a deployment of it. */
  readonly claimedTarget: string | undefined;
  /** The usual namespace, if `package.json` overrides it. */
  readonly ignoredNamespace: string | undefined;
}
