// Predicts from a job's specification which of its tags the ingress will leave out, so that its submitter can be warned.
import type { Job, Service, TaskGroup } from '@steppe/domain';
import { enablesTraefik, isTraefikTag, servicesOfGroup, staticPortsOf } from '@steppe/domain/internal';
import { oneLine } from '@steppe/values/internal';
import type { NamespacePolicy } from '../quota/namespace-policy.js';
import { confineTags, type ConfinedTags } from './confine-tags.js';
import { DefinitionGraph } from './definition-graph.js';
import { fieldsAtInstance } from './definition.js';
import { costBudgetOf, OVER_BUDGET } from './load.js';
import { PLACEHOLDER, withPlaceholders } from './placeholders.js';
import { isTrusted, type Note, type TagScope } from './scope.js';

const MAX_PROBLEMS = 20;
const MAX_PROBLEM_LENGTH = 500;
/** A job with more characters in its tags exceeds any ordinary quota, and reading them all would hold up a server. */
const MAX_CHARACTERS = 2_000_000;

/** The `tags` or the `canary_tags` of one service. */
interface TagList {
  readonly service: Service;
  readonly group: TaskGroup;
  readonly tags: readonly string[];
  readonly isCanary: boolean;
  readonly report: Note;
}

type ConfinedList = TagList & ConfinedTags;

/**
 * Describes what the ingress will leave out of a job's tags, as far as the job alone shows it.
 * @param isApp - whether `steppe deploy` has written the job
 * @param isDefined - whether another job of the namespace defines a name such as `http.middlewares.auth`
 */
export function ingressTagProblems(
  job: Job,
  { trust, routes }: NamespacePolicy,
  isApp: boolean,
  isDefined: (name: string) => boolean = () => true,
): readonly string[] {
  const scope: TagScope = { namespace: job.namespace, trust, qualify: (namespace, name) => `${namespace}/${name}` };
  const problems = new Set<string>();
  const lists: ConfinedList[] = [];
  let characters = 0;
  for (const list of listTags(job, (problem) => problems.add(problem))) {
    for (const tag of list.tags) characters += tag.length;
    if (characters > MAX_CHARACTERS) break;
    const { name } = list.service;
    if (enablesTraefik(list.tags)) {
      const service = { name, tags: list.tags.flatMap(withPlaceholders), isApp: isApp && name === job.id };
      lists.push({ ...list, ...confineTags(service, scope) });
    } else if (forgetsToEnable(list.tags)) list.report('its tags have no effect without traefik.enable=true');
  }
  reportUndefinedMiddlewares(lists, job.namespace, isDefined);
  // Canary tags are checked apart, because they may define the same names differently.
  for (const isCanary of [false, true]) {
    const together = lists.filter((each) => each.isCanary === isCanary);
    reportRefusals(together, scope, routes);
  }
  if (characters > MAX_CHARACTERS) problems.add('ingress: the tags are too large to be checked here');
  const omitted = problems.size - MAX_PROBLEMS;
  const shown = [...problems].slice(0, MAX_PROBLEMS);
  return omitted > 0 ? [...shown, `ingress: the tags have ${omitted} more problems`] : shown;
}

function* listTags({ taskGroups }: Job, addProblem: (problem: string) => void): Generator<TagList> {
  for (const group of taskGroups) {
    for (const service of servicesOfGroup(group).filter(({ provider }) => provider === 'nomad')) {
      const report: Note = (text) =>
        addProblem(oneLine(`ingress: service ${service.name}: ${text}`.slice(0, MAX_PROBLEM_LENGTH)));
      yield { service, group, tags: service.tags, isCanary: false, report };
      yield { service, group, tags: service.canaryTags, isCanary: true, report };
    }
  }
}

const forgetsToEnable = (tags: readonly string[]): boolean =>
  tags.some(isTraefikTag) && !tags.some((tag) => tag.startsWith('traefik.enable'));

/** Only the middlewares of the job's own namespace are looked up, because the submitter may not see the others. */
function reportUndefinedMiddlewares(
  lists: readonly ConfinedList[],
  namespace: string,
  isDefined: (name: string) => boolean,
): void {
  const definedHere = new Set(lists.flatMap(({ definitions }) => definitions.map(({ id }) => id)));
  for (const { routers, definitions, report } of lists) {
    for (const { id, label } of [...routers, ...definitions].flatMap(({ uses }) => uses)) {
      const name = id.replace(`.middlewares.${namespace}/`, '.middlewares.');
      const isOwnMiddleware = name !== id;
      if (isOwnMiddleware && !definedHere.has(id) && !isDefined(name.toLowerCase()))
        report(`no running job defines ${label}, and the routes that use it answer 503 until one does`);
    }
  }
}

function reportRefusals(lists: readonly ConfinedList[], scope: TagScope, maxRoutes: number): void {
  const allDefinitions = lists.flatMap(({ definitions }) => definitions);
  const graph = new DefinitionGraph(allDefinitions, { isComplete: false });
  const owner = { namespace: scope.namespace, isUntrusted: !isTrusted(scope) };
  let budget = owner.isUntrusted ? costBudgetOf(maxRoutes) : Infinity;
  for (const list of lists) {
    const { notes, definitions, routers, appService, report } = list;
    for (const note of notes) report(note);
    for (const definition of definitions.filter(({ kind }) => kind !== 'apps')) {
      const { refusal } = graph.verdictOf(definition);
      if (refusal !== undefined)
        report(definition === appService ? `the app answers 503, because ${refusal}` : refusal);
      else if (definition.kind === 'services') fieldsAtInstance(definition, (port) => mayOwnPort(list, port), report);
    }
    for (const router of routers) {
      const { refusal, load } = graph.verdictOfRouter(router, owner);
      if (refusal !== undefined) report(`${router.label} passes on no request, because ${refusal}`);
      else budget -= router.rule.cost + load.cost;
      if (budget < 0) report(`some routers pass on no request, because ${OVER_BUDGET}`);
    }
  }
}

/**
 * Whether a port can belong to the instances of a service. Only an allocation settles that, so this denies just a fixed
 * address, and a fixed port of the host that the group does not reserve.
 */
function mayOwnPort({ service, group }: TagList, port: number | undefined): boolean {
  const { address, addressMode, portLabel } = service;
  if (address !== '' && !address.includes('${')) return false;
  if (addressMode !== '' && addressMode !== 'auto' && addressMode !== 'host') return true;
  const fixed = port ?? (/^\d+$/.test(portLabel) ? Number(portLabel) : undefined);
  return fixed === undefined || fixed === Number(PLACEHOLDER) || staticPortsOf(group).includes(fixed);
}
