// This module has the public functions that lead to a plan. Their types hide the contents of states, builds and plans,
// so that those can change.
import type { ApiClient, App } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { checkOptions } from '@steppe/values/internal';
import { resolve } from 'node:path';
import { readPackage } from '#workstation';
import { requireResultOf, SESSION_OPTIONS, sessionOf } from './arguments.js';
import { requireName, requireOneNamespace } from './choice/app-name.js';
import { chooseApp } from './choice/choose-app.js';
import { appError } from './errors.js';
import type { AppEvent } from './events.js';
import { readIngress } from './ingress/ingress-status.js';
import { planAppChange } from './plan/plan-change.js';
import type { ChangeOf, Plan } from './plan/plan.js';
import { buildProject } from './project/build-project.js';
import type { ProjectBuild } from './project/project-build.js';
import type { AppState } from './record/app-state.js';
import { readAppState } from './record/read-app.js';
import { TERMS } from './terms.js';

/** An app as the region had it at one moment. It may not have been deployed yet. */
export interface AppSnapshot {
  readonly name: string;
  readonly namespace: string;
  readonly record: App;
}

export interface Build {
  /** The project's commit, or an empty string if it is unknown. */
  readonly commit: string;
}

export type Change = ChangeOf<Build>;

export interface BuildOptions {
  /** The directory of `package.json`. */
  readonly directory: string;
  /** One of the `targets` in `package.json`, whose settings apply. The app must not belong to another target. */
  readonly target?: string | undefined;
  /** Whether to replace a job that is not an app, or an app that has not recorded the target. */
  readonly force?: boolean | undefined;
  /** The values to set. The app keeps its other values. */
  readonly values?: Readonly<Record<string, string>> | undefined;
  /** Whether to remove the stored values that are not in `values`. */
  readonly replaceValues?: boolean | undefined;
  /** Whether the project's commit may be older than the deployed one. */
  readonly allowOlder?: boolean | undefined;
  /** Whether the project is built already. */
  readonly skipBuild?: boolean | undefined;
  readonly onEvent?: ((event: AppEvent) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Reads an app of the client's namespace. */
export const readApp = async (client: ApiClient, name: string): Promise<AppSnapshot> => {
  requireOneNamespace(client.namespace, TERMS.program);
  const wanted = { name: requireName(name, TERMS.program), caller: 'program' } as const;
  await requireSupportedServers(client);
  return readAppState(client, wanted);
};

/**
 * Detects old servers by the ingress's status, which any token may read and which has had `RequestLog` since 0.6.0.
 * @throws APP_REFUSED
 */
async function requireSupportedServers(client: ApiClient): Promise<void> {
  if ((await unlessMissing(readIngress(client, { namespace: client.namespace })))?.RequestLog !== undefined) return;
  throw appError('APP_REFUSED', 'The servers do not run Steppe 0.6.0 or later. Upgrade them to 0.6.0 first.');
}

/** Runs the build scripts of a project, and lists its files. It writes nothing to the region. */
export async function buildApp(client: ApiClient, app: AppSnapshot, options: BuildOptions): Promise<Build> {
  checkOptions('buildApp', options, {
    directory: 'string',
    target: 'string',
    force: 'boolean',
    values: 'object',
    replaceValues: 'boolean',
    allowOlder: 'boolean',
    skipBuild: 'boolean',
    ...SESSION_OPTIONS,
  });
  const { directory, target, values, force, skipBuild } = options;
  const state = requireResultOf<AppState>(app, 'versions', 'readApp');
  const project = readPackage(resolve(directory));
  const session = sessionOf(client, app, options);
  const { name, namespace } = state;
  const request = {
    caller: 'program',
    project,
    name,
    target,
    usual: { region: '', namespace },
    overrides: {},
  } as const;
  return buildProject(session, state, {
    // The default namespace does not count as a choice, because a client has it without anybody asking for it.
    ...chooseApp({ ...request, namespace: namespace === 'default' ? undefined : namespace }, session.report),
    project,
    values: values && new Map(Object.entries(values)),
    environment: process.env,
    replacesValues: options.replaceValues,
    allowsOlder: options.allowOlder,
    skipsBuild: skipBuild,
    force,
    keepsTarget: true,
  });
}

/** Decides what a change does. It has no effects. */
export const planChange = (app: AppSnapshot, change: Change): Plan =>
  planAppChange(
    requireResultOf<AppState>(app, 'versions', 'readApp'),
    change.kind === 'code'
      ? { ...change, build: requireResultOf<ProjectBuild>(change.build, 'uploads', 'buildApp') }
      : change,
  );
