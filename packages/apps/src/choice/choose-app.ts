import { messagesTo, type Package } from '#workstation';
import { appError } from '../errors.js';
import type { Report, Session } from '../events.js';
import { readPackageSettings, type PackageSettings } from '../project/package-settings.js';
import { requireNoOtherJob, type AppState } from '../record/app-state.js';
import { readAppState } from '../record/read-app.js';
import { checkSettings } from '../record/settings.js';
import { TERMS, type Caller, type Terms } from '../terms.js';
import type { AppChoice } from './app-choice.js';
import { requireName, requireOneNamespace } from './app-name.js';
import { checkTarget, deploymentKeyOf, requireTarget } from './target-places.js';

export interface AppRequest {
  readonly caller: Caller;
  /** The project, which may be missing if `name` is given. */
  readonly project: Package | undefined;
  readonly name?: string | undefined;
  readonly target?: string | undefined;
  /** Overrides the namespace in `package.json`. */
  readonly namespace?: string | undefined;
  /** The region and namespace of the caller's connection. Each is empty if nobody has chosen one. */
  readonly usual: { readonly region: string; readonly namespace: string };
  /** Settings that override `package.json`. Only a build passes them. */
  readonly overrides?: PackageSettings | undefined;
}

/**
 * Determines the name, namespace and settings of an app from the project and the caller's options.
 * @throws APP_PROJECT_INVALID, APP_SETTING_INVALID
 */
export function chooseApp(request: AppRequest, report: Report): AppChoice {
  const { caller, project, target, usual, overrides } = request;
  const [terms, warn] = [TERMS[caller], messagesTo(report, 'warning')];
  const own = project === undefined ? {} : readPackageSettings(project, target);
  const name = request.name ?? (project && deploymentKeyOf(project, target).name);
  if (name === undefined)
    throw appError(
      'APP_SETTING_INVALID',
      `Run this in the directory of the project, or name the app with ${terms.name}`,
    );
  // An empty flag counts as absent, because a script passes one if its variable is not set.
  const chosen = request.namespace || own.namespace;
  const namespace = chosen || usual.namespace;
  // A program has already read the app with its client, so the namespace cannot change any more.
  if (caller === 'program' && (own.namespace ?? usual.namespace) !== usual.namespace)
    throw appError(
      'APP_SETTING_INVALID',
      `package.json names the namespace "${own.namespace}", but the client has "${usual.namespace}"`,
    );
  requireOneNamespace(namespace, terms);
  const ignoredNamespace = ['', '*', namespace].includes(usual.namespace) ? undefined : usual.namespace;
  if (ignoredNamespace !== undefined)
    warn(`the namespace "${namespace}" of package.json overrides "${ignoredNamespace}" of the environment`);
  requireName(name, terms);
  const claimedTarget = project && checkTarget(project, { target, name, namespace: chosen }, terms, warn);
  const settings = { ...own, ...overrides };
  if (overrides !== undefined) {
    const nameOf: Terms['setting'] = (key) => (key in overrides ? terms : TERMS.program).setting(key);
    checkSettings(settings, nameOf);
    if (settings.legacy === false) warn(`${nameOf('legacy')} has no effect, so remove it`);
  }
  return {
    caller,
    name,
    settings,
    overridden: Object.keys(overrides ?? {}),
    scope: { ...(usual.region !== '' && { region: usual.region }), ...(namespace !== '' && { namespace }) },
    claimedTarget,
    ignoredNamespace,
  };
}

/** Returns the namespace in a project's `package.json`, without any target. */
export const namespaceOf = (project: Package): string | undefined => deploymentKeyOf(project, undefined).namespace;

/**
 * Reads the chosen app for any operation other than a build. The app need not have been deployed.
 * @throws APP_REFUSED if the job is not an app, or belongs to another target
 */
export async function readChosenApp({ client }: Session, choice: AppChoice): Promise<AppState> {
  const app = await readAppState(client, choice);
  requireNoOtherJob(app);
  if (app.spec !== undefined) requireTarget(choice, app.spec);
  return app;
}
