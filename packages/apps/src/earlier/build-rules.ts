// An app keeps the rules by which its first release was built. This is the only place that knows what they were in each release.
import { APP_META, BUILD_RULES } from '@steppe/domain/apps/internal';
import { appError } from '../errors.js';
import type { Strings } from '../record/app-spec.js';

export interface Rules {
  readonly version: number;
  /** Whether the Procfile counts, and the commands before the last one of a start script. */
  readonly readsAllCommands: boolean;
  /** Whether the framework decides the entry point, the working directory and the files that are needed. */
  readonly followsFrameworks: boolean;
  /** Whether keys and databases stay on this machine, and `.steppeignore` can add files. */
  readonly filtersFiles: boolean;
  /** Whether tasks get the address to listen on, a home directory, the options of their command and the setting `run`. */
  readonly preparesTasks: boolean;
  /** Whether `heroku-postbuild` and the site builders count. */
  readonly findsBuilds: boolean;
  /** Whether `engines` and `.nvmrc` choose the version of Node.js. */
  readonly followsEngines: boolean;
}

export function rulesOf(version: number): Rules {
  const [isAfter03, isAfter04] = [version > BUILD_RULES.legacy, version > BUILD_RULES.earlier];
  return {
    version,
    readsAllCommands: isAfter03,
    followsFrameworks: isAfter03,
    filtersFiles: isAfter03,
    preparesTasks: isAfter03,
    findsBuilds: isAfter04,
    followsEngines: isAfter04,
  };
}

export const PRESENT_RULES = rulesOf(BUILD_RULES.present);

/** How the meta of a job names them. */
export const rulesMark = (version: number): Strings =>
  version === BUILD_RULES.legacy ? {} : { [APP_META.rules]: `${version}` };

export const rulesInMark = ({ [APP_META.rules]: mark }: Strings): number =>
  mark === undefined
    ? BUILD_RULES.legacy
    : ([BUILD_RULES.present, BUILD_RULES.recorded].find((each) => Number(mark) >= each) ?? BUILD_RULES.earlier);

/** 0.3.0 did not read the key `steppe` of `package.json`. For other apps, a problem there is probably a mistyped setting. */
export function judgeOwnData(problem: string | undefined, version: number | undefined): readonly string[] {
  if (problem === undefined) return [];
  if (version !== BUILD_RULES.legacy) throw appError('APP_PROJECT_INVALID', `Error in ${problem}`);
  return [`an app of 0.3.0 ignores this in ${problem}`];
}
