import {
  COMMAND_TERMS,
  placeOf,
  readAppState,
  readPackageSettings,
  requireDeployed,
  requireNoOtherJob,
  requireTarget,
  targetsOf,
  withoutOwnData,
  type AppState,
  type DeployedApp,
} from '@steppe/apps/internal';
import type { FlagValues } from '@steppe/values';
import { existsSync } from 'node:fs';
import { readPackage, type Package } from '#workstation';
import { APP_FLAGS, checkOwnData, identifyApp, type AppIdentity } from '../deploy/app-identity.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, UsageError } from '../shared/command.js';

export const COMMON_FLAGS = { ...CLIENT_FLAGS, ...APP_FLAGS } as const;

type Flags = FlagValues<typeof COMMON_FLAGS>;

/** The app of the project in the current directory, or the one that the flags name. */
export function chooseApp(flags: Flags, io: CliIo): AppIdentity {
  const hasProject = existsSync('package.json');
  if (flags.target !== undefined && !hasProject)
    throw new UsageError('-target needs the package.json of the project in the current directory');
  return identifyApp(hasProject ? readPackage(process.cwd()) : undefined, flags, io);
}

/** The namespace that the project in the current directory names. */
export const findProjectNamespace = (): string | undefined =>
  existsSync('package.json')
    ? readPackageSettings(withoutOwnData(readPackage(process.cwd())), undefined).namespace
    : undefined;

/** The app may not have been deployed. @throws an `Error` if a job of that name is not an app */
export async function readChosenApp(identity: AppIdentity, io: CliIo): Promise<AppState> {
  const app = await readAppState(identity.client, identity.name);
  requireNoOtherJob(app);
  checkOwnData(identity, app.spec?.isLegacy === true, io);
  if (app.spec !== undefined) requireTarget(identity, app.spec, COMMAND_TERMS);
  return app;
}

export async function findApp(flags: Flags, io: CliIo): Promise<AppIdentity & { readonly app: DeployedApp }> {
  const identity = chooseApp(flags, io);
  return { ...identity, app: requireDeployed(await readChosenApp(identity, io)) };
}

/** A flag among the words of a command that was meant to choose the app. Many programs have a `--target` or `--name` of their own. */
export function findAppFlag(words: readonly string[]): string | undefined {
  const project = existsSync('package.json') ? readPackage(process.cwd()) : undefined;
  const targets = project === undefined ? [] : targetsOf(project);
  const dashes = words.indexOf('--');
  const found = words.find((word, at) => {
    const [flag = '', value = words[at + 1] ?? ''] = word.split('=');
    const isSuspect =
      flag === '-target' ||
      /^-name(?:space)?=/.test(word) ||
      (/^--?(?:target|name|namespace)$/.test(flag) && targets.some((target) => `-${value}`.endsWith(`-${target}`)));
    if (!isSuspect || dashes === -1 || at < dashes) return isSuspect;
    return project !== undefined && namesTarget(withoutOwnData(project), value);
  });
  return found?.split('=')[0];
}

/** Whether this is the name of a target, or the app or namespace that sets one apart from the project. */
function namesTarget(project: Package, value: string): boolean {
  const { name, namespace } = placeOf(project, undefined);
  return targetsOf(project)
    .map((target) => placeOf(project, target))
    .some(
      (each) =>
        value === each.target ||
        (value === each.name && value !== name) ||
        (value === each.namespace && value !== namespace),
    );
}
