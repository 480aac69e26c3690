import type { ApiClient } from '@steppe/api';
import {
  checkTarget,
  COMMAND_TERMS,
  placeOf,
  readPackageSettings,
  requireName,
  requireOneNamespace,
  settingsProblem,
  withoutOwnData,
  type PackageSettings,
  type Strings,
} from '@steppe/apps/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import type { Package } from '#workstation';
import { warnTo } from '../app/event-printer.js';
import type { CliIo } from '../shared/cli-io.js';
import { connectionOf, createCommandClient, UsageError, type CLIENT_FLAGS } from '../shared/command.js';

export const APP_FLAGS = {
  name: { kind: 'string', usage: 'name of the app; default the name of the package' },
  target: { kind: 'string', usage: 'target in package.json, such as staging' },
} as const satisfies FlagTable;

/** Which app a command is about. */
export interface AppIdentity {
  readonly name: string;
  readonly settings: PackageSettings;
  /** The `region` and `namespace`, if the user has chosen them. */
  readonly scope: Strings;
  /** Sends its requests to that namespace. */
  readonly client: ApiClient;
  /** The value of `-target`, if only the job can tell whether `-name` is a deployment of that target. */
  readonly claimedTarget: string | undefined;
  /** The namespace of the environment, if `package.json` overrides it. */
  readonly ignoredNamespace: string | undefined;
  /** Describes what `package.json` has under `steppe` besides settings. */
  readonly ownData: string | undefined;
}

type Flags = FlagValues<typeof APP_FLAGS & typeof CLIENT_FLAGS>;

/** @param written - may be missing if `-name` is given */
export function identifyApp(written: Package | undefined, given: Flags, io: CliIo): AppIdentity {
  const project = written !== undefined && given.target === undefined ? withoutOwnData(written) : written;
  const settings = project === undefined ? {} : readPackageSettings(project, given.target);
  const name = given.name ?? (project && placeOf(project, given.target).name);
  if (name === undefined) throw new UsageError('Run this in the directory of the project, or name the app with -name');
  // A script passes an empty flag if its variable is not set.
  const chosen = given.namespace || settings.namespace;
  const flags = { ...given, ...(chosen !== undefined && { namespace: chosen }) };
  const { region, namespace } = connectionOf({ flags, io });
  requireOneNamespace(namespace, COMMAND_TERMS);
  const usual = connectionOf({ flags: given, io }).namespace;
  const ignoredNamespace = ['', '*', namespace].includes(usual) ? undefined : usual;
  if (ignoredNamespace !== undefined)
    warnTo(io)(`the namespace "${namespace}" of package.json overrides "${usual}" of the environment`);
  return {
    name: requireName(name, COMMAND_TERMS),
    settings,
    scope: { ...(region !== '' && { region }), ...(namespace !== '' && { namespace }) },
    client: createCommandClient({ flags, io }),
    claimedTarget:
      project && checkTarget(project, { target: given.target, name, namespace: chosen }, COMMAND_TERMS, warnTo(io)),
    ignoredNamespace,
    ownData: written && settingsProblem(written),
  };
}

/** @throws an `Error` unless the app is one of 0.3.0, because for others it is probably a mistyped setting */
export function checkOwnData({ ownData }: AppIdentity, isLegacy: boolean, io: CliIo): void {
  if (ownData === undefined) return;
  if (!isLegacy) throw new Error(`Error in ${ownData}`);
  warnTo(io)(`an app of 0.3.0 ignores this in ${ownData}`);
}
