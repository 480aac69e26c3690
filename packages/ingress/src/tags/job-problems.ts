import type { Job, Service, TaskGroup } from '@steppe/domain';
import { enablesTraefik, staticPortsOf } from '@steppe/domain/internal';
import { oneLine } from '@steppe/values/internal';
import type { NamespacePolicy } from '../quota/namespace-policy.js';
import { confineTags } from './confine-tags.js';
import { DefinitionGraph } from './definition-graph.js';
import { fieldsAtInstance, isTrusted } from './definition.js';
import { costBudgetOf, OVER_BUDGET } from './load.js';
import { checkOf } from './options.js';

const MAX_PROBLEMS = 20;
const MAX_LENGTH = 500;
/** Beyond this, a job exceeds any ordinary share, and reading its tags would hold up a server. */
const MAX_CHARACTERS = 2_000_000;
const VARIABLE = /\$\{[^${}]*\}/g;
/** No instance has this port, so it can stand for one that a node will fill in. */
const UNKNOWN = '1';

/**
 * What the ingress will leave out of a job's tags, as far as the job alone tells.
 * @param isApp - whether `steppe deploy` has written the job
 * @param isDefined - whether another job of the namespace defines a name such as `http.middlewares.auth`
 */
export function ingressTagProblems(
  job: Job,
  { trust, routes }: NamespacePolicy,
  isApp: boolean,
  isDefined: (name: string) => boolean = () => true,
): readonly string[] {
  const { namespace } = job;
  const scope = { namespace, trust, qualify: (space: string, name: string) => `${space}/${name}` };
  const problems = new Set<string>();
  let characters = 0;
  const all = job.taskGroups.flatMap((group) =>
    [group, ...group.tasks]
      .flatMap(({ services }) => services)
      .filter(({ provider }) => provider === 'nomad')
      .flatMap((service) => {
        const { name, tags, canaryTags } = service;
        const report = (text: string): void =>
          void problems.add(oneLine(`ingress: service ${name}: ${text}`.slice(0, MAX_LENGTH)));
        return [tags, canaryTags].flatMap((given, at) => {
          for (const tag of given) characters += tag.length;
          if (characters > MAX_CHARACTERS || !given.some((tag) => tag.startsWith('traefik.'))) return [];
          if (!enablesTraefik(given)) {
            if (!given.some((tag) => tag.startsWith('traefik.enable')))
              report('its tags have no effect without traefik.enable=true');
            return [];
          }
          const input = { name, tags: given.flatMap(withoutVariables), isApp: isApp && name === job.id };
          return [{ ...confineTags(input, scope), owns: ownedBy(service, group), report, isCanary: at === 1 }];
        });
      }),
  );
  const known = new Set(all.flatMap(({ definitions }) => definitions.map(({ id }) => id)));
  for (const { routers, definitions, report } of all)
    for (const { id, label } of [...routers, ...definitions].flatMap(({ uses }) => uses)) {
      const name = id.replace(`.middlewares.${namespace}/`, '.middlewares.');
      if (name !== id && !known.has(id) && !isDefined(name.toLowerCase()))
        report(`no running job defines ${label}, and the routes that use it answer 503 until one does`);
    }
  for (const isCanary of [false, true]) {
    const sets = all.filter((each) => each.isCanary === isCanary);
    const graph = new DefinitionGraph(
      sets.flatMap(({ definitions }) => definitions),
      false,
    );
    let budget = isTrusted(scope) ? Infinity : costBudgetOf(routes);
    for (const { notes, definitions, routers, appService, owns, report } of sets) {
      notes.forEach(report);
      for (const definition of definitions.filter(({ kind }) => kind !== 'apps')) {
        const { refusal } = graph.verdictOf(definition);
        if (refusal !== undefined)
          report(definition === appService ? `the app answers 503, because ${refusal}` : refusal);
        else if (definition.kind === 'services') fieldsAtInstance(definition, owns, report);
      }
      for (const router of routers) {
        const { refusal, load } = graph.verdictOfRouter(router, { namespace, isUntrusted: !isTrusted(scope) });
        if (refusal !== undefined) report(`${router.label} passes on no request, because ${refusal}`);
        else budget -= router.rule.cost + load.cost;
        if (budget < 0) report(`some routers pass on no request, because ${OVER_BUDGET}`);
      }
    }
  }
  if (characters > MAX_CHARACTERS) problems.add('ingress: the tags are too large to be checked here');
  const more =
    problems.size > MAX_PROBLEMS ? [`ingress: the tags have ${problems.size - MAX_PROBLEMS} more problems`] : [];
  return [...[...problems].slice(0, MAX_PROBLEMS), ...more];
}

/** A node fills in variables, so a value that has one is given the benefit of the doubt. */
function withoutVariables(tag: string): readonly string[] {
  const filled = tag.replaceAll(VARIABLE, UNKNOWN);
  const [key = ''] = filled.split('=', 1);
  if (!tag.includes('${', tag.indexOf('='))) return [filled];
  const value = filled.slice(key.length + 1).trim();
  const option = key.trim().toLowerCase().split('.').slice(1).toSpliced(2, 1).join('.');
  if (option.endsWith('routers.rule')) {
    const rule = `${option.startsWith('tcp') ? 'HostSNI' : 'Host'}(\`${UNKNOWN}\`)`;
    return [
      value === UNKNOWN
        ? `${key}=${rule}`
        : filled.replaceAll(`(\`${UNKNOWN}\`)`, '(`/`)').replaceAll(/(host(?:sni)?)\(`\/`/gi, '$1(`1`'),
    ];
  }
  if (option.endsWith('auth.users')) return [`${key}=user:hash`];
  return checkOf(option)?.(value) === undefined ? [filled] : [];
}

/** The ingress decides by the allocation. A job shows only that an address or a number is written into it. */
const ownedBy =
  ({ address, addressMode, portLabel }: Service, group: TaskGroup) =>
  (port: number | undefined): boolean => {
    if (address !== '' && !address.includes('${')) return false;
    if (addressMode !== '' && addressMode !== 'auto' && addressMode !== 'host') return true;
    const number = port ?? (/^\d+$/.test(portLabel) ? Number(portLabel) : undefined);
    return number === undefined || number === Number(UNKNOWN) || staticPortsOf(group).includes(number);
  };
