// Keeps the settings of a target away from the other deployments of its project.
import type { Package } from '#workstation';
import { appError } from '../errors.js';
import { readPackageSettings, targetsOf } from '../project/package-settings.js';
import type { AppSpec } from '../record/app-spec.js';
import { TERMS, type Terms } from '../terms.js';
import type { AppChoice } from './app-choice.js';
import { serviceName } from './app-name.js';

/** Where a deployment of a project is. */
interface Place {
  readonly target: string | undefined;
  readonly name: string;
  /** `undefined` if nobody has chosen one. */
  readonly namespace: string | undefined;
}

export function placeOf(project: Package, target: string | undefined): Place {
  const { name, namespace } = readPackageSettings(project, target);
  const base = serviceName(project, readPackageSettings(project, undefined).name);
  return { target, name: name ?? (target === undefined ? base : `${base}-${target}`), namespace };
}

/**
 * Refuses a name or a namespace that leads from a target to another deployment.
 * @returns the target, if `package.json` cannot decide that
 * @throws APP_SETTING_INVALID
 */
export function checkTarget(
  project: Package,
  { target, name, namespace }: Place,
  terms: Terms,
  warn: (message: string) => void,
): string | undefined {
  if (target === undefined) return undefined;
  const own = placeOf(project, target);
  const isInOwnNamespace = own.namespace !== undefined && namespace === own.namespace;
  const neighbours = [undefined, ...targetsOf(project)]
    .filter((each) => each !== target)
    .map((each) => placeOf(project, each))
    .filter((each) => !isInOwnNamespace || (each.namespace ?? 'default') === namespace);
  const other = neighbours.find((each) => each.name === name);
  if (other === undefined)
    return name === own.name || name.endsWith(`-${target}`) || neighbours.length === 0 ? undefined : target;
  const owner = other.target === undefined ? 'the project without a target' : `the target "${other.target}"`;
  const isMoved = namespace !== own.namespace && (own.namespace !== undefined || namespace === other.namespace);
  if (name !== own.name || isMoved)
    throw appError(
      'APP_SETTING_INVALID',
      `"${name}" is the app of ${owner}. For the target "${target}", ${name === own.name ? terms.useOwnNamespace : terms.useOwnName(own.name)}, or change the target in package.json`,
    );
  // That is right for a target such as production, or for one on another cluster.
  if (other.namespace === namespace) warn(`the target "${target}" names the same app as ${owner}`);
  return undefined;
}

/** @throws APP_REFUSED unless the app has recorded the claimed target */
export function requireTarget({ name, claimedTarget, caller }: AppChoice, spec: AppSpec | undefined): void {
  if (claimedTarget === undefined || spec?.target === claimedTarget) return;
  throw appError(
    'APP_REFUSED',
    `Nothing shows that the app "${name}" belongs to the target "${claimedTarget}". ${TERMS[caller].separateOrAdopt}`,
  );
}

/** Whether a word is the name of a target, or the app or namespace that sets one apart from the project. */
export function namesTarget(project: Package, word: string): boolean {
  const { name, namespace } = placeOf(project, undefined);
  return targetsOf(project)
    .map((target) => placeOf(project, target))
    .some(
      (each) =>
        word === each.target ||
        (word === each.name && word !== name) ||
        (word === each.namespace && word !== namespace),
    );
}
