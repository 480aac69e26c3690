import type { Job } from '@steppe/api';
import type { FlagValues } from '@steppe/values';
import { existsSync } from 'node:fs';
import { APP_FLAGS, checkOwnData, identifyApp, requireTarget, type AppIdentity } from '../deploy/app-identity.js';
import { isFromDeploy, isLegacyJob, unlessMissing } from '../deploy/deployed-job.js';
import { targetsOf } from '../deploy/package-settings.js';
import { readPackage } from '../deploy/packages.js';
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

/** @returns `undefined` if the app has no service @throws an `Error` if a job of that name is not an app */
export async function readService(app: AppIdentity, io: CliIo): Promise<Job | undefined> {
  const job = await unlessMissing(app.client.get('/v1/job/{id}', { id: app.name }));
  if (job !== undefined && !isFromDeploy(job))
    throw new Error(
      `\`steppe deploy\` did not create the job "${app.name}", so use the commands of \`steppe job\` for it.`,
    );
  checkOwnData(app, job !== undefined && isLegacyJob(job), io);
  if (job !== undefined) requireTarget(app, job);
  return job;
}

export async function findApp(flags: Flags, io: CliIo): Promise<AppIdentity & { readonly job: Job }> {
  const app = chooseApp(flags, io);
  const job = await readService(app, io);
  if (job === undefined) throw noSuchApp(app);
  return { ...app, job };
}

export const noSuchApp = ({ name, scope }: AppIdentity): Error =>
  new Error(`The namespace "${scope['namespace'] ?? 'default'}" has no app "${name}".`);

/** A flag among the words of a command that was meant to choose the app. Many programs have a `--target` or `--name` of their own. */
export function findAppFlag(words: readonly string[]): string | undefined {
  const targets = existsSync('package.json') ? targetsOf(readPackage(process.cwd())) : [];
  const found = words.find((word, at) => {
    const [flag = '', value = words[at + 1] ?? ''] = word.split('=');
    if (flag === '-target' || /^-name(?:space)?=/.test(word)) return true;
    return /^--?(?:target|name|namespace)$/.test(flag) && targets.some((target) => `-${value}`.endsWith(`-${target}`));
  });
  return found?.split('=')[0];
}
