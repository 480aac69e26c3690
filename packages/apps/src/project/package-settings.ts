import { scheduleProblems } from '@steppe/domain/internal';
import { similarWord } from '@steppe/values';
import { isObject } from '@steppe/values/internal';
import { join } from 'node:path';
import * as v from 'valibot';
import type { Package } from '#workstation';
import { appError } from '../errors.js';
import { durationMs } from './duration.js';

const integer = (least: number, most = Number.MAX_SAFE_INTEGER) => {
  const message = `must be a whole number ${most === Number.MAX_SAFE_INTEGER ? `of at least ${least}` : `from ${least} to ${most}`}`;
  return v.pipe(v.number(message), v.integer(message), v.minValue(least, message), v.maxValue(most, message));
};
const matching = (pattern: RegExp, message: string) => v.pipe(v.string(message), v.regex(pattern, message));
const setting = <T extends v.GenericSchema>(schema: T, description: string) =>
  v.optional(v.pipe(schema, v.description(description)));

const TEXT = v.string('must be a string');
const FLAG = v.boolean('must be true or false');
const OBJECT = 'must be an object';
const COMMAND = matching(/\S/, 'must be a command');
const COMMAND_OR_NONE = v.union([COMMAND, v.literal(false)], 'must be a command, or false');
const DURATION = matching(/^[\d.][\d.hms]*[hms]$/, 'must be a duration, such as "90s"');
const DOMAIN_MESSAGE = 'must be a host name in lower case, such as shop.example.com, or a list of them';
const DOMAIN = matching(/^(?:[a-z\d][a-z\d-]{0,62}\.){1,20}[a-z][a-z\d-]{0,62}$/, DOMAIN_MESSAGE);
export const PART_NAME = /^[a-zA-Z\d][\w-]{0,39}$/;
const NAME = matching(PART_NAME, 'must be a name of up to 40 letters, digits, hyphens and underscores');
const VOLUME_PATH = matching(
  /^(?:~|\/?(?:\.\/)?\.?\w[\w.-]*(?:\/\.?\w[\w.-]*)*\/?)$/,
  'must be an absolute path, a directory in the project, or ~',
);

const RESOURCES = {
  count: setting(integer(1), 'The number of instances.'),
  cpu: setting(integer(1), 'The CPU of an instance, in MHz.'),
  memory: setting(integer(64), 'The memory of an instance, in MiB.'),
};
const PROCESS = v.strictObject({ run: COMMAND, ...RESOURCES }, OBJECT);
const CRON_TASK = v.strictObject(
  {
    at: v.pipe(TEXT, v.description('A cron expression, such as "0 3 * * *".')),
    run: COMMAND,
    timeZone: setting(TEXT, 'The time zone of the expression, such as Europe/Berlin. The default is UTC.'),
    timeout: setting(
      DURATION,
      'The time after which a run is stopped, and counts as failed. By default there is none.',
    ),
  },
  OBJECT,
);
export const CRON_TASKS = v.record(NAME, CRON_TASK, OBJECT);

const TARGET_SETTINGS = {
  name: setting(TEXT, 'The name of the app. The default is the name of the package, followed by that of the target.'),
  namespace: setting(TEXT, 'The namespace of the app.'),
  domain: setting(
    v.union([DOMAIN, v.array(DOMAIN)], DOMAIN_MESSAGE),
    'The host names that the ingress serves with HTTPS.',
  ),
  sticky: setting(FLAG, 'Whether the ingress keeps each visitor at one instance, with a cookie.'),
  web: setting(
    COMMAND_OR_NONE,
    'The command that answers requests, instead of the start script; false if there is none.',
  ),
  build: setting(COMMAND_OR_NONE, 'The command that builds the project, instead of the build script; false for none.'),
  release: setting(COMMAND_OR_NONE, 'A command that runs once before each rollout, such as a migration.'),
  releaseTimeout: setting(DURATION, 'The time after which the pre-deploy step is stopped. By default there is none.'),
  processes: setting(
    v.record(NAME, v.union([COMMAND, PROCESS], 'must be a command, or an object with "run"'), OBJECT),
    'Commands that keep running without a port, by their names.',
  ),
  cron: setting(CRON_TASKS, 'Commands that run on a schedule, by their names.'),
  volumes: setting(
    v.record(NAME, VOLUME_PATH, OBJECT),
    'Directories that outlast releases, by the names of their volumes.',
  ),
  backup: setting(
    COMMAND_OR_NONE,
    'A command that writes consistent copies of files to $STEPPE_BACKUP_DIR/VOLUME, before the volumes are saved.',
  ),
  buildEnv: setting(
    v.array(matching(/^(?:[A-Za-z_][\w.-]*\*?|\*)$/, 'must be a name, which may end in *'), 'must be a list of names'),
    'The stored values that the build may get, such as API_URL or VITE_*. The default is the public ones.',
  ),
  procfile: setting(FLAG, 'Whether the Procfile is followed. The default is true.'),
  ...RESOURCES,
  port: setting(integer(0, 65_535), 'A static port; 0 gives each instance a free one.'),
  privatePort: setting(FLAG, "Whether only the region's machines, such as that of the ingress, reach the instances."),
  tags: setting(v.array(TEXT, 'must be a list of strings'), 'The tags of the service.'),
  checkPath: setting(matching(/^(?:\/|$)/, 'must start with /'), 'The path of an HTTP health check.'),
  checkTimeout: setting(DURATION, 'The time in which the health check should answer.'),
  restartUnhealthy: setting(FLAG, 'Whether an instance whose health check keeps failing is restarted.'),
  healthyDeadline: setting(DURATION, 'The time in which a new instance must become healthy.'),
  heartbeat: setting(DURATION, 'The time for which the app may block its event loop.'),
  stopTimeout: setting(DURATION, 'The time between SIGTERM and SIGKILL.'),
  workersWait: setting(
    FLAG,
    'Whether the other processes are updated only after the canary of the web process is healthy.',
  ),
  previousAssets: setting(FLAG, 'Whether the hashed files of earlier releases are served.'),
  canary: setting(FLAG, 'Whether a new instance starts before an old one stops.'),
  isolation: setting(
    v.picklist(['sandbox', 'process'], 'must be sandbox or process'),
    'process runs the app without isolation.',
  ),
  run: setting(
    v.picklist(['program', 'function', ''], 'must be program or function'),
    'Whether the default export is called.',
  ),
  node: setting(
    v.string('must be a string, such as "24"'),
    'The version of Node.js, such as 24, 22.12.0 or lts/*; empty for that of the nodes.',
  ),
  entry: setting(TEXT, 'The module to run, or the directory of a site.'),
  legacy: setting(FLAG, 'No longer a setting: true is refused, and false has no effect.'),
};
const TARGET = v.strictObject(TARGET_SETTINGS, OBJECT);

/** The key `steppe` of `package.json`. */
export const PACKAGE_SETTINGS = v.strictObject(
  {
    ...TARGET_SETTINGS,
    targets: setting(v.record(NAME, TARGET, OBJECT), 'Other deployments of the project, such as staging, for -target.'),
  },
  OBJECT,
);

export type PackageSettings = v.InferOutput<typeof TARGET>;
export type CronTask = v.InferOutput<typeof CRON_TASK>;

/** A target has the settings of the project, except for its name and its domain. @throws an `Error` that names the setting */
export function readPackageSettings(project: Package, target: string | undefined): PackageSettings {
  const problem = settingsProblem(project);
  if (problem !== undefined) throw appError('APP_PROJECT_INVALID', `Error in ${problem}`);
  const { targets = {}, ...settings } = v.parse(PACKAGE_SETTINGS, project.manifest.steppe ?? {});
  if (target === undefined) return settings;
  if (Object.hasOwn(targets, target)) return { ...settings, name: undefined, domain: undefined, ...targets[target] };
  const known = Object.keys(targets).join(', ') || 'none';
  throw appError('APP_SETTING_INVALID', `package.json has no target "${target}" under steppe.targets; it has ${known}`);
}

/** Describes everything that is wrong with the settings in a `package.json`. */
function settingsProblem({ directory, manifest: { steppe = {} } }: Package): string | undefined {
  const result = v.safeParse(PACKAGE_SETTINGS, steppe);
  const problems = new Set([
    ...findLists(steppe, 'steppe'),
    ...(result.success
      ? findWrongTimes(result.output, 'steppe')
      : result.issues.map((issue) => describe(issue, 'steppe'))),
  ]);
  return problems.size === 0 ? undefined : `${join(directory, 'package.json')}: ${[...problems].join('; ')}`;
}

/** The names of the targets of a project with valid settings. */
export const targetsOf = ({ manifest: { steppe } }: Package): readonly string[] =>
  isObject(steppe) && isObject(steppe['targets']) ? Object.keys(steppe['targets']) : [];

/** Finds lists where objects are expected. The schema would accept them as objects with numbered keys. */
function findLists(value: unknown, path: string): readonly string[] {
  if (Array.isArray(value)) return [`${path} ${OBJECT}`];
  if (!isObject(value)) return [];
  const targets = path === 'steppe' && isObject(value['targets']) ? Object.entries(value['targets']) : [];
  return [
    ...['processes', 'cron', 'volumes', 'targets']
      .filter((key) => Array.isArray(value[key]))
      .map((key) => `${path}.${key} ${OBJECT}`),
    ...targets.flatMap(([name, target]) => findLists(target, `${path}.targets.${name}`)),
  ];
}

function findWrongTimes(
  { cron = {}, releaseTimeout, targets = {} }: v.InferOutput<typeof PACKAGE_SETTINGS>,
  path: string,
): readonly string[] {
  const own = Object.entries(cron).flatMap(([name, { at, timeZone = '' }]) =>
    scheduleProblems({ enabled: true, spec: '', specs: [at], specType: 'cron', prohibitOverlap: true, timeZone }).map(
      (problem) => `${path}.cron.${name}: ${problem}`,
    ),
  );
  const limits = [
    ['releaseTimeout', releaseTimeout],
    ...Object.entries(cron).map(([name, { timeout }]) => [`cron.${name}.timeout`, timeout]),
  ];
  return [
    ...own,
    ...limits.flatMap(([key, text]) =>
      (durationMs(text) ?? Infinity) < 1_000 ? `${path}.${key} must be a duration of at least 1s` : [],
    ),
    ...Object.entries(targets).flatMap(([name, target]) => findWrongTimes(target, `${path}.targets.${name}`)),
  ];
}

function describe(issue: v.BaseIssue<unknown>, parent: string): string {
  const path = [parent, ...(issue.path ?? []).map(({ key }) => String(key))].join('.');
  const inner = issue.issues?.find((each) => each.path !== undefined);
  if (inner !== undefined && isObject(issue.input)) return describe(inner, path);
  if (issue.type !== 'strict_object' || issue.path?.at(-1)?.origin !== 'key') return `${path} ${issue.message}`;
  if (typeof issue.input !== 'string') return `${path} is missing`;
  const similar = similarWord(
    issue.input,
    [PACKAGE_SETTINGS, CRON_TASK].flatMap(({ entries }) => Object.keys(entries)),
  );
  return `${path} is not a setting${similar === undefined || similar === issue.input ? '' : `; did you mean ${similar}?`}`;
}
