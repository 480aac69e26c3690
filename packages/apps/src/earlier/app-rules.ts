// Older apps keep laxer rules, and whoever may submit a job can make it look old. So those need evidence that no token can write.
import { BUILD_RULES } from '@steppe/domain/apps/internal';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Package } from '#workstation';
import { appError } from '../errors.js';
import type { AllowedValues } from '../project/build-values.js';
import type { LocalData } from '../project/local-data.js';
import type { PackageSettings } from '../project/package-settings.js';
import { STAGING } from '../project/project-files.js';
import type { AppState } from '../record/app-state.js';
import type { Values } from '../record/stored-values.js';
import { TERMS, type Terms } from '../terms.js';
import { rulesInMark, rulesOf, type Rules } from './build-rules.js';
import { specOfJob } from './spec-of-job.js';

/** What is known of the past of an app. */
interface History {
  /** The newest rules that it is known to have had. */
  readonly leastRules: number;
  /** False if only its job says so. */
  readonly isAttested: boolean;
}

interface Request {
  readonly project: Package;
  readonly settings: PackageSettings;
  readonly values?: Values | undefined;
  readonly isStaged?: boolean;
}

/** The rules for one build. */
export interface AppRules extends Rules, History {
  /** Those of the release that the build succeeds. */
  readonly before: Rules | undefined;
  /** What the build of a project without `buildEnv` gets. */
  readonly allowedValues: AllowedValues;
  /** Whether a site may follow links out of its directory. */
  readonly followsLinks: boolean;
}

const { legacy: LEGACY, earlier: EARLIER, recorded: RECORDED, present: PRESENT } = BUILD_RULES;
/** Tells staged files of later rules from those of 0.3.0. */
const STAGING_MARK = '# Written by steppe deploy -output.\n';

export function findRules(
  { job, spec, record, versions }: AppState,
  { project, settings, values, isStaged }: Request,
): AppRules {
  // A job that is replaced is another app, but one with staged files is this one.
  const before = (spec ?? (isStaged && job !== undefined ? specOfJob(job) : undefined))?.rules;
  const staging = isStaged && spec === undefined ? readStaging(project.directory) : undefined;
  const had = before ?? staging?.version ?? PRESENT;
  const version = (settings.legacy ?? had === LEGACY) ? LEGACY : had === LEGACY ? PRESENT : had;
  const claims = before === undefined ? [] : versions.map(({ Meta }) => rulesInMark(Meta ?? {}));
  const leastRules = Math.max(version, record.LeastRules ?? LEGACY, staging?.leastRules ?? LEGACY, ...claims);
  // The servers have no record of a job file of the user's.
  const isAttested = spec !== undefined || settings.legacy === true || (staging?.isAttested ?? before === undefined);
  const getsAllValues = leastRules < PRESENT && (isAttested || values !== undefined);
  return {
    ...rulesOf(version),
    before: before === undefined ? undefined : rulesOf(before),
    leastRules,
    isAttested,
    allowedValues: version === LEGACY ? [] : getsAllValues ? ['*'] : 'public',
    followsLinks: leastRules < PRESENT,
  };
}

/** The `.gitignore` of staged files also records their rules, because a job file names the paths of that choice. */
export const stagingNote = ({ version, leastRules, isAttested }: AppRules): string =>
  `${version === LEGACY ? '' : STAGING_MARK}# Rules: ${leastRules}${isAttested ? '' : '?'}\n*\n`;

/** Without an agent, only the staged files show that the app is not new. */
function readStaging(project: string): (History & { readonly version: number }) | undefined {
  const file = join(project, STAGING, '.gitignore');
  if (!existsSync(file)) return undefined;
  const text = readFileSync(file, 'utf8');
  const hasMark = text.startsWith(STAGING_MARK);
  const [, least = hasMark ? EARLIER : LEGACY, doubt] = /^# Rules: (\d{1,3})(\?)?$/m.exec(text) ?? [];
  const version = hasMark ? (Number(least) < PRESENT ? RECORDED : PRESENT) : LEGACY;
  return { version, leastRules: Number(least), isAttested: doubt === undefined };
}

/** Releases of 0.3.0 include the keys and databases of this machine. @throws APP_REFUSED */
export function requireHistory(
  rules: AppRules,
  app: AppState,
  { settings }: Request,
  [file]: readonly LocalData[],
): void {
  if (rules.filtersFiles || settings.legacy !== undefined || file === undefined) return;
  if (rules.leastRules === LEGACY && rules.isAttested) return;
  const { setting } = TERMS[app.caller];
  throw appError(
    'APP_REFUSED',
    `Only the job "${app.name}" says that the app has the rules of 0.3.0, which would upload keys or databases such as ${file.path}. Pass ${setting('legacy', false)} to leave them out, or ${setting('legacy', true)} to upload them.`,
  );
}

/** What a release of 0.3.0 ships, although it should not. @param names - of the files of each kind */
export function judgeUnfiltered(
  { before }: AppRules,
  { databases, credentials }: { readonly databases: string; readonly credentials: string },
  { setting }: Terms,
): readonly string[] {
  const remedy = 'To leave a file out, list it in .steppeignore';
  return [
    databases !== '' &&
      `each release replaces the app's database with the one of this machine: ${databases}. ${remedy}`,
    credentials !== '' && `uploads are stored unencrypted, and a key or token is in ${credentials}. ${remedy}`,
    before !== undefined &&
      `the app keeps the entry point and the files that 0.3.0 chose; ${setting('legacy', false)} switches it to the present rules`,
  ].filter((text) => text !== false);
}
