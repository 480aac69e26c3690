// What marks the jobs of an app, and how they are named. It imports nothing, because the API client and the console bundle it.

/** The keys of `meta` in the jobs of an app. */
export const APP_META = {
  /** Lets `steppe deploy` replace the job. */
  owner: 'steppe_deploy',
  /** The value of `-entry`. */
  entry: 'steppe_deploy_entry',
  /** Present and empty if the user has chosen the Node.js of the nodes. */
  node: 'steppe_deploy_node',
  /** One of {@link BUILD_RULES}. */
  rules: 'steppe_deploy_rules',
  framework: 'steppe_deploy_framework',
  /** The version of the helper, if that answers requests. */
  helper: 'steppe_deploy_helper',
  /** The value of `-target`, if the name of the app does not show it. */
  target: 'steppe_deploy_target',
  /** The memory of a one-off command. */
  memory: 'steppe_deploy_memory',
  /** The cron tasks of the version, so that a revert restores them. */
  cron: 'steppe_deploy_cron',
  /** The working directory of commands, if the first process has another. */
  directory: 'steppe_deploy_directory',
  /** The CPU and the memory of the app, if the first process has its own. */
  resources: 'steppe_deploy_resources',
  /** The time of the last restart, which replaces the instances without making a release. */
  restarted: 'steppe_deploy_restarted',
  /** In a group: the one whose canary it waits for. */
  updateAfter: 'steppe_update_after',
  /** In the job of a pre-deploy step: its digest. */
  step: 'steppe_deploy_release',
  /** In that job: makes a new version for each attempt. */
  started: 'steppe_deploy_started',
  /** The same in the job of a compilation. */
  attempt: 'steppe_deploy_attempt',
  /** In the group `web`: what its HTTP check asks for. */
  check: 'steppe_deploy_check',
  /** In a group: `true` if nodes restart its instances that stay unhealthy. */
  restartUnhealthy: 'steppe_restart_unhealthy',
  /** The time limits of the cron tasks. The stored form of `cron` has no key for them. */
  cronTimeouts: 'steppe_deploy_cron_timeouts',
  /** The command that runs before the volumes are saved. */
  backupCommand: 'steppe_deploy_backup_command',
  /** In the other jobs of an app: its name. */
  app: 'steppe_deploy_app',
} as const;

/** What the marks are read from. */
export interface MarkedJob {
  readonly id: string;
  readonly type: string;
  readonly meta: Readonly<Record<string, string>>;
}

/** The same members of a job in the JSON of the API. */
export const marksOf = (job: {
  readonly ID: string;
  readonly Type: string;
  readonly Meta?: MarkedJob['meta'] | null | undefined;
}): MarkedJob => ({ id: job.ID, type: job.Type, meta: job.Meta ?? {} });

/** Also true of jobs that are no apps, because any job can copy the mark. Prefer {@link isAppService}. */
export const hasAppMark = ({ meta }: Pick<MarkedJob, 'meta'>): boolean => meta[APP_META.owner] === 'true';

/** Whether a job has the processes of an app, whose name is then its ID. */
export const isAppService = (job: MarkedJob | undefined): boolean =>
  job !== undefined && hasAppMark(job) && job.type === 'service' && !job.id.includes('/');

/** Whether nodes restart the instances of a group that stay unhealthy. */
export const restartsUnhealthy = (group: Pick<MarkedJob, 'meta'>): boolean =>
  group.meta[APP_META.restartUnhealthy] === 'true';

/** The parts of an app that have one job each: the pre-deploy step, and the parent of one-off commands. */
export const STEP_PART = 'release';
export const COMMAND_PART = 'run';
/** The name of a cron task follows it. */
export const CRON_PREFIX = 'cron-';

/** The ID of another job of an app. With the slash, the policy for the app's variables also covers that of this job. */
export const partId = (app: string, part: string): string => `${app}/${part}`;

export const stepId = (app: string): string => partId(app, STEP_PART);

export const cronId = (app: string, task: string): string => partId(app, `${CRON_PREFIX}${task}`);

/** The variable with the values of an app. The task of its web process can read it without a policy. */
export const variablePath = (app: string, process = 'web'): string => `nomad/jobs/${app}/${process}/app`;

/** The app and the part that an ID names. A launch has those of its parent. */
export function splitJobId(id: string): { readonly app: string; readonly part: string | undefined } {
  const [app = '', part] = id.split('/', 2);
  return { app, part };
}

/** Whether a job belongs to the app that its ID names. */
export const isAppPart = ({ id, meta }: MarkedJob): boolean => meta[APP_META.app] === splitJobId(id).app;

/** Marks of the rules by which stored releases were built. New ones have the last, without which 0.6.0 would take them for old. */
export const BUILD_RULES = {
  /** 0.3.0, whose jobs do not name them. */
  legacy: 1,
  /** 0.4.0. */
  earlier: 2,
  /** 0.5.0. */
  recorded: 3,
  present: 4,
} as const;

export function buildRulesOf(meta: MarkedJob['meta'] | null | undefined): number {
  const mark = meta?.[APP_META.rules];
  if (mark === undefined) return BUILD_RULES.legacy;
  return [BUILD_RULES.present, BUILD_RULES.recorded].find((each) => Number(mark) >= each) ?? BUILD_RULES.earlier;
}

export const namesBuildRules = ({ meta }: Pick<MarkedJob, 'meta'>): boolean => meta[APP_META.rules] !== undefined;
