import type { ApiClient } from '@steppe/api';
import type { FlagTable, FlagValues } from '@steppe/values';
import type { CliIo } from '../shared/cli-io.js';
import { connectionOf, createCommandClient, UsageError, type CLIENT_FLAGS } from '../shared/command.js';
import type { Strings } from './app-runtime.js';
import { readPackageSettings, type PackageSettings } from './package-settings.js';
import type { Package } from './packages.js';
import { requireName, serviceName } from './settings.js';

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
}

/** @param project - may be missing if `-name` is given */
export function identifyApp(
  project: Package | undefined,
  given: FlagValues<typeof APP_FLAGS & typeof CLIENT_FLAGS>,
  io: CliIo,
): AppIdentity {
  const settings = project === undefined ? {} : readPackageSettings(project, given.target);
  let name = given.name ?? settings.name;
  if (name === undefined && project !== undefined) {
    const base = serviceName(project, readPackageSettings(project, undefined).name);
    name = given.target === undefined ? base : `${base}-${given.target}`;
  }
  if (name === undefined) throw new UsageError('Run this in the directory of the project, or name the app with -name');
  const chosen = given.namespace ?? settings.namespace;
  const flags = { ...given, ...(chosen !== undefined && { namespace: chosen }) };
  const { region, namespace } = connectionOf({ flags, io });
  if (namespace === '*') throw new UsageError('A service runs in one namespace: name it with -namespace');
  const scope = { ...(region !== '' && { region }), ...(namespace !== '' && { namespace }) };
  return { name: requireName(name), settings, scope, client: createCommandClient({ flags, io }) };
}
