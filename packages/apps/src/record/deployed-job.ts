import type { Job, Task } from '@steppe/api';
import type { AppSpec, Process } from './app-spec.js';

/** The keys of `meta` in the jobs of an app. */
export const META = {
  /** Lets `steppe deploy` replace the job. */
  owner: 'steppe_deploy',
  /** The value of `-entry`. */
  entry: 'steppe_deploy_entry',
  /** Present and empty if the user has chosen the Node.js of the nodes. */
  node: 'steppe_deploy_node',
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
  /** The time of the last restart, which replaces the instances without making a release. */
  restarted: 'steppe_deploy_restarted',
  /** In a group: the one whose canary it waits for. */
  updateAfter: 'steppe_update_after',
  /** In the job of a pre-deploy step: its digest. */
  step: 'steppe_deploy_release',
  /** In the other jobs of an app: its name. */
  app: 'steppe_deploy_app',
} as const;

export const isFromDeploy = (job: Partial<Pick<Job, 'Meta'>>): boolean => job.Meta?.[META.owner] === 'true';

/** The only group of an app that has nothing but cron tasks. It never runs. */
export const IDLE_GROUP = 'idle';

export const runningProcesses = ({ processes }: AppSpec): readonly Process[] =>
  processes.every(({ name, count }) => name === IDLE_GROUP && count === 0) ? [] : processes;

export const taskOf = (job: Job | undefined): Task | undefined => job?.TaskGroups?.[0]?.Tasks?.[0];

/** The variable with the values of an app. The task of its web process can read it without a policy. */
export const variablePath = (name: string, process = 'web'): string => `nomad/jobs/${name}/${process}/app`;

/** The ID of another job of an app. With the slash, the policy for the app's variables also covers that of this job. */
export const partId = (app: string, part: string): string => `${app}/${part}`;

export const CRON_PREFIX = 'cron-';
