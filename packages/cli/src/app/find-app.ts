import type { ApiClient } from '@steppe/api';
import {
  chooseApp,
  namesTarget,
  readChosenApp,
  requireDeployed,
  targetsOf,
  type AppChoice,
  type AppState,
  type DeployedApp,
  type PackageSettings,
  type Report,
} from '@steppe/apps/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import { existsSync } from 'node:fs';
import { readPackage, type Package } from '#workstation';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, connectionOf, createCommandClient, UsageError } from '../shared/command.js';
import { eventPrinter } from './event-printer.js';

export const COMMON_FLAGS = {
  ...CLIENT_FLAGS,
  name: { kind: 'string', usage: 'name of the app; default the name of the package' },
  target: { kind: 'string', usage: 'target in package.json, such as staging' },
} as const satisfies FlagTable;

type Flags = FlagValues<typeof COMMON_FLAGS>;

/** The app that a command is about, with a client for its namespace. */
export interface Chosen {
  readonly choice: AppChoice;
  readonly client: ApiClient;
  readonly report: Report;
}

/** Reads the project in the current directory, if there is one. */
export const findProject = (): Package | undefined =>
  existsSync('package.json') ? readPackage(process.cwd()) : undefined;

export function connectToApp(flags: Flags, io: CliIo, project = findProject(), overrides?: PackageSettings): Chosen {
  const { name, target, namespace } = flags;
  if (target !== undefined && project === undefined)
    throw new UsageError('-target needs the package.json of the project in the current directory');
  const report = eventPrinter(io);
  const usual = connectionOf({ flags, io });
  const choice = chooseApp({ caller: 'command', project, name, target, namespace, usual, overrides }, report);
  const client = createCommandClient({ flags: { ...flags, namespace: choice.scope['namespace'] ?? '' }, io });
  return { choice, client, report };
}

/** Reads the chosen app, which need not have been deployed. */
export async function openApp(flags: Flags, io: CliIo): Promise<Chosen & { readonly app: AppState }> {
  const chosen = connectToApp(flags, io);
  return { ...chosen, app: await readChosenApp(chosen, chosen.choice) };
}

export async function findApp(flags: Flags, io: CliIo): Promise<Chosen & { readonly app: DeployedApp }> {
  const opened = await openApp(flags, io);
  return { ...opened, app: requireDeployed(opened.app) };
}

/**
 * Finds a flag among a command's words that was probably meant to choose the app. The test is narrow, because many
 * programs have a `--target` or `--name` of their own.
 */
export function findAppFlag(words: readonly string[]): string | undefined {
  const project = findProject();
  const targets = project === undefined ? [] : targetsOf(project);
  const dashes = words.indexOf('--');
  const found = words.find((word, at) => {
    const [flag = '', value = words[at + 1] ?? ''] = word.split('=');
    const isSuspect =
      flag === '-target' ||
      /^-name(?:space)?=/.test(word) ||
      (/^--?(?:target|name|namespace)$/.test(flag) && targets.some((target) => `-${value}`.endsWith(`-${target}`)));
    if (!isSuspect || dashes === -1 || at < dashes) return isSuspect;
    return project !== undefined && namesTarget(project, value);
  });
  return found?.split('=')[0];
}
