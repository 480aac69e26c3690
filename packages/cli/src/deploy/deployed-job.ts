import { UnexpectedResponse, type Job, type Task } from '@steppe/api';

/** The keys of `meta` in the jobs of an app. */
export const META = {
  /** Lets `steppe deploy` replace the job. */
  owner: 'steppe_deploy',
  /** The value of `-entry`. */
  entry: 'steppe_deploy_entry',
  /** Missing while the entry point and the files are chosen as 0.3.0 did. */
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
  /** In the other jobs of an app: its name. */
  app: 'steppe_deploy_app',
} as const;

export const isFromDeploy = (job: Partial<Pick<Job, 'Meta'>>): boolean => job.Meta?.[META.owner] === 'true';

export const isLegacyJob = (job: Job): boolean => job.Meta?.[META.rules] === undefined;

export const editedJob = ({ ID }: Job, change: string): Error =>
  new Error(
    `The job "${ID}" has been edited, and has ${change}. \`steppe job history -p\` shows the edit, and \`steppe deploy\` undoes it.`,
  );

/** The only group of an app that has nothing but cron tasks. It never runs. */
export const IDLE_GROUP = 'idle';

export const isIdle = ({ TaskGroups }: Job): boolean =>
  TaskGroups?.every(({ Name, Count }) => Name === IDLE_GROUP && Count === 0) === true;

export const taskOf = (job: Job | undefined): Task | undefined => job?.TaskGroups?.[0]?.Tasks?.[0];

/** `undefined` unless a task of the node driver with this isolation has no more rights than the job's. */
export function isolationOf(job: Job | undefined): 'sandbox' | 'process' | undefined {
  const task = taskOf(job);
  if (task?.Driver !== 'node') return undefined;
  const isolation = task.Config?.['isolation'];
  return isolation === 'sandbox' || (isolation === 'process' && !task.User) ? isolation : undefined;
}

/** What the tasks of an app get unless they have resources of their own. */
export function resourcesOf(job: Job | undefined): { readonly cpu: number; readonly memory: number } {
  const [cpu, memory] =
    /^(\d{1,9}) (\d{1,9})$/
      .exec(job?.Meta?.[META.resources] ?? '')
      ?.slice(1)
      .map(Number) ?? [];
  const own = taskOf(job)?.Resources;
  return { cpu: cpu ?? own?.CPU ?? 100, memory: memory ?? own?.MemoryMB ?? 256 };
}

export const unlessMissing = <T>(request: Promise<T>): Promise<T | undefined> =>
  request.catch((error: unknown) => {
    if (error instanceof UnexpectedResponse && error.status === 404) return undefined;
    throw error;
  });

/** The variable with the values of an app. The task of its web process can read it without a policy. */
export const variablePath = (name: string, process = 'web'): string => `nomad/jobs/${name}/${process}/app`;

/** The ID of another job of an app. With the slash, the policy for the app's variables also covers that of this job. */
export const partId = (app: string, part: string): string => `${app}/${part}`;
