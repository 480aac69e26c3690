import type { App, AppRelease, HostVolumeStub, Job } from '@steppe/api';
import type { Secret } from '@steppe/values';
import { appError } from '../errors.js';
import { TERMS, type Caller } from '../terms.js';
import type { AppSpec } from './app-spec.js';

/** Everything that the region stores about an app. Plans need nothing else. */
export interface AppState {
  readonly name: string;
  readonly namespace: string;
  /** The app's record, which has no releases before the first deployment. */
  readonly record: App;
  /** Decides whether messages name flags or options. */
  readonly caller: Caller;
  /** The job with the app's name, even if it is not an app. */
  readonly job: Job | undefined;
  /** The job's versions, newest first. */
  readonly versions: readonly Job[];
  /**
   * Whether the last rollout or pre-deploy step has failed. The servers then record a release even if nothing changes.
   */
  readonly hasFailed: boolean;
  /** The specification of the current version, or `undefined` if the job is not an app. */
  readonly spec: AppSpec | undefined;
  /** The stored values of all releases, by their keys; `undefined` if the token may not read them. */
  readonly items: Readonly<Record<string, Secret>> | undefined;
  /** The host volumes whose names belong to the app, or `undefined` if the token may not list them. */
  readonly volumes: readonly HostVolumeStub[] | undefined;
  readonly readAtMs: number;
}

export type DeployedApp = AppState & { readonly job: Job; readonly spec: AppSpec };

/** Returns the state of an app that does not exist. */
export const absentApp = (namespace: string, { name, caller }: Pick<AppState, 'name' | 'caller'>): AppState => ({
  name,
  caller,
  namespace,
  record: {
    Namespace: namespace,
    Name: name,
    CreateIndex: 0,
    ModifyIndex: 0,
    Stopped: false,
    KeepStopped: false,
    Serving: null,
    Domains: [],
    Releases: [],
    InitialValues: {},
    Volumes: [],
    SucceededSteps: [],
    CronTasks: [],
  },
  job: undefined,
  versions: [],
  hasFailed: false,
  spec: undefined,
  items: {},
  volumes: undefined,
  readAtMs: Date.now(),
});

/** The release that a version of the service belongs to. */
export const releaseAt = ({ Releases }: App, version: number): AppRelease | undefined =>
  Releases.find(({ Version }) => Version <= version);

/** @throws APP_REFUSED if a job has the app's name, and is not an app */
export function requireNoOtherJob({ name, job, spec }: AppState): void {
  if (job === undefined || spec !== undefined) return;
  throw appError(
    'APP_REFUSED',
    `\`steppe deploy\` did not create the job "${name}", so use the commands of \`steppe job\` for it.`,
  );
}

/** @throws APP_NOT_FOUND, APP_REFUSED */
export function requireDeployed(app: AppState): DeployedApp {
  requireNoOtherJob(app);
  const { job, spec } = app;
  if (job === undefined || spec === undefined) throw noSuchApp(app);
  return { ...app, job, spec };
}

export const noSuchApp = ({ name, namespace }: AppState): Error =>
  appError('APP_NOT_FOUND', `The namespace "${namespace}" has no app "${name}".`);

/**
 * Builds the error for a concurrent change.
 * @param change - describes what has happened to the app
 */
export const changedError = ({ caller }: AppState, change: string): Error =>
  appError('APP_CHANGED', `The app has changed ${TERMS[caller].since}: ${change}. Nothing was rolled out.`);

/**
 * Requires that an app exists. Stored values or a failed first deployment are enough, so it need not have a job.
 * @throws APP_NOT_FOUND
 */
export function requireKnown(app: AppState): void {
  if (app.job === undefined && app.record.ModifyIndex === 0) throw noSuchApp(app);
}
