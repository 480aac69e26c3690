// This module keeps the settings of one target from being applied to another deployment of the same project.
import type { Package } from '#workstation';
import { appError } from '../errors.js';
import { readPackageSettings, targetsOf } from '../project/package-settings.js';
import type { AppSpec } from '../record/app-spec.js';
import { TERMS, type Terms } from '../terms.js';
import type { AppChoice } from './app-choice.js';
import { serviceName } from './app-name.js';

/** The name and namespace under which a project or one of its targets is deployed. */
interface DeploymentKey {
  readonly target: string | undefined;
  readonly name: string;
  /** The namespace, or `undefined` if nobody has chosen one. */
  readonly namespace: string | undefined;
}

export function deploymentKeyOf(project: Package, target: string | undefined): DeploymentKey {
  const { name, namespace } = readPackageSettings(project, target);
  const base = serviceName(project, readPackageSettings(project, undefined).name);
  return { target, name: name ?? (target === undefined ? base : `${base}-${target}`), namespace };
}

/**
 * Refuses a name or a namespace that would point a target at another deployment of the project.
 * @returns the target, if `package.json` alone cannot tell whether the app belongs to it
 * @throws APP_SETTING_INVALID
 */
export function checkTarget(
  project: Package,
  { target, name, namespace }: DeploymentKey,
  terms: Terms,
  warn: (message: string) => void,
): string | undefined {
  if (target === undefined) return undefined;
  const own = deploymentKeyOf(project, target);
  const isInOwnNamespace = own.namespace !== undefined && namespace === own.namespace;
  const siblings = [undefined, ...targetsOf(project)]
    .filter((each) => each !== target)
    .map((each) => deploymentKeyOf(project, each))
    .filter((each) => !isInOwnNamespace || (each.namespace ?? 'default') === namespace);
  const other = siblings.find((each) => each.name === name);
  if (other === undefined)
    return name === own.name || name.endsWith(`-${target}`) || siblings.length === 0 ? undefined : target;
  const owner = other.target === undefined ? 'the project without a target' : `the target "${other.target}"`;
  const isMoved = namespace !== own.namespace && (own.namespace !== undefined || namespace === other.namespace);
  if (name !== own.name || isMoved)
    throw appError(
      'APP_SETTING_INVALID',
      `"${name}" is the app of ${owner}. For the target "${target}", ${name === own.name ? terms.useOwnNamespace : terms.useOwnName(own.name)}, or change the target in package.json`,
    );
  // This is only a warning, because it is right for a target such as production, or for one on another cluster.
  if (other.namespace === namespace) warn(`the target "${target}" names the same app as ${owner}`);
  return undefined;
}

/**
 * Checks that an app has recorded the target that the caller has named.
 * @throws APP_REFUSED otherwise
 */
export function requireTarget({ name, claimedTarget, caller }: AppChoice, spec: AppSpec | undefined): void {
  if (claimedTarget === undefined || spec?.target === claimedTarget) return;
  throw appError(
    'APP_REFUSED',
    `Nothing shows that the app "${name}" belongs to the target "${claimedTarget}". ${TERMS[caller].separateOrAdopt}`,
  );
}

/** Whether a word is the name of a target, or an app name or namespace that only a target uses. */
export function namesTarget(project: Package, word: string): boolean {
  const { name, namespace } = deploymentKeyOf(project, undefined);
  return targetsOf(project)
    .map((target) => deploymentKeyOf(project, target))
    .some(
      (each) =>
        word === each.target ||
        (word === each.name && word !== name) ||
        (word === each.namespace && word !== namespace),
    );
}
