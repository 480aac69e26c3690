import type { ApiClient } from '@steppe/api';
import {
  readPackageSettings,
  requireName,
  serviceName,
  settingsProblem,
  targetsOf,
  withoutOwnData,
  type AppSpec,
  type Package,
  type PackageSettings,
  type Strings,
} from '@steppe/apps/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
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
  if (namespace === '*') throw new UsageError('A service runs in one namespace: name it with -namespace');
  const usual = connectionOf({ flags: given, io }).namespace;
  const ignoredNamespace = ['', '*', namespace].includes(usual) ? undefined : usual;
  if (ignoredNamespace !== undefined)
    warnTo(io)(`the namespace "${namespace}" of package.json overrides "${usual}" of the environment`);
  return {
    name: requireName(name),
    settings,
    scope: { ...(region !== '' && { region }), ...(namespace !== '' && { namespace }) },
    client: createCommandClient({ flags, io }),
    claimedTarget: project && checkTarget(project, { target: given.target, name, namespace: chosen }, io),
    ignoredNamespace,
    ownData: written && settingsProblem(written),
  };
}

/** @throws an `Error` if `-name` may have led from the target to another deployment, such as production */
export function requireTarget({ name, claimedTarget }: AppIdentity, spec: AppSpec | undefined): void {
  if (claimedTarget === undefined || spec?.target === claimedTarget) return;
  throw new Error(
    `Nothing shows that the app "${name}" belongs to the target "${claimedTarget}". Leave out -name or -target. If it does belong there, deploy it once with both and -force.`,
  );
}

/** @throws an `Error` unless the app is one of 0.3.0, because for others it is probably a mistyped setting */
export function checkOwnData({ ownData }: AppIdentity, isLegacy: boolean, io: CliIo): void {
  if (ownData === undefined) return;
  if (!isLegacy) throw new Error(`Error in ${ownData}`);
  warnTo(io)(`an app of 0.3.0 ignores this in ${ownData}`);
}

/** Where a deployment of a project is. */
interface Place {
  readonly target: string | undefined;
  readonly name: string;
  readonly namespace: string | undefined;
}

function placeOf(project: Package, target: string | undefined): Place {
  const { name, namespace } = readPackageSettings(project, target);
  const base = serviceName(project, readPackageSettings(project, undefined).name);
  return { target, name: name ?? (target === undefined ? base : `${base}-${target}`), namespace };
}

/** Refuses flags that lead from a target to another deployment. @returns the target, if `package.json` cannot decide that */
function checkTarget(project: Package, { target, name, namespace }: Place, io: CliIo): string | undefined {
  if (target === undefined) return undefined;
  const own = placeOf(project, target);
  const isInOwnNamespace = own.namespace !== undefined && namespace === own.namespace;
  const neighbours = [undefined, ...targetsOf(project)]
    .filter((each) => each !== target)
    .map((each) => placeOf(project, each))
    .filter((each) => !isInOwnNamespace || (each.namespace ?? 'default') === namespace);
  const other = neighbours.find((each) => each.name === name);
  if (other === undefined)
    return name === own.name || name.endsWith(`-${target}`) || neighbours.length === 0 ? undefined : target;
  const owner = other.target === undefined ? 'the project without a target' : `the target "${other.target}"`;
  const isMoved = namespace !== own.namespace && (own.namespace !== undefined || namespace === other.namespace);
  if (name !== own.name || isMoved)
    throw new UsageError(
      `"${name}" is the app of ${owner}. For the target "${target}", leave out ${name === own.name ? '-namespace' : '-name'}, or change the target in package.json`,
    );
  // That is right for a target such as production, or for one on another cluster.
  if (other.namespace === namespace) warnTo(io)(`the target "${target}" names the same app as ${owner}`);
  return undefined;
}
