// Warnings about the domains of an app, for the commands that deploy it and show its status.
import { UnexpectedResponse, type ApiClient, type IngressStatus } from '@steppe/api';
import { shellWord } from '@steppe/command-line';
import type { Route } from '#ingress';
import { INGRESS } from '#ingress-job';
import type { AppSpec } from '../record/app-spec.js';
import type { AppState } from '../record/app-state.js';
import { rightsOf } from '../record/job-rights.js';
import { readIngress } from './ingress-status.js';

/** Warns if nothing will serve the domains of an app. */
export async function routeWarnings(client: ApiClient, route: Route): Promise<readonly string[]> {
  if (route.domains.length === 0) return route.sticky === true ? ['"sticky" has no effect without a domain'] : [];
  return ingressWarnings(await readIngress(client, { namespace: route.namespace }), route);
}

/**
 * Warns if an app takes over a domain but lacks stored values that the present owner has. It stays silent if the token
 * may not read that owner.
 */
export async function takeoverWarnings(
  client: ApiClient,
  app: AppState,
  { domains, runtime }: AppSpec,
): Promise<readonly string[]> {
  const added = domains.filter((domain) => app.spec?.domains.includes(domain) !== true);
  if (added.length === 0) return [];
  const { Namespaces = [], Domains = [] } = (await unlessRefused(readIngress(client))) ?? {};
  if (!Namespaces.includes(app.namespace)) return [];
  const owners = Domains.filter(
    ({ Name, Namespace, App, Taken }) =>
      added.includes(Name) &&
      !Taken &&
      Namespaces.includes(Namespace) &&
      (Namespace !== app.namespace || App !== app.name),
  );
  const warnings: string[] = [];
  const byApp = new Map(owners.map((each) => [`${each.Namespace}/${each.App}`, each]));
  for (const { Name, Namespace, App } of byApp.values()) {
    const job = await unlessRefused(client.get('/v1/job/{id}', { id: App, namespace: Namespace }));
    const names = Object.keys(job === undefined ? {} : rightsOf(job).storedKeys);
    const lacking = names.filter((name) => !Object.hasOwn(runtime.storedKeys, name)).join(', ');
    const place = Namespace === app.namespace ? '' : ` in the namespace "${Namespace}"`;
    if (lacking !== '')
      warnings.push(
        `the app takes over ${Name} from the app "${App}"${place}, but lacks its values ${lacking}; \`steppe app env set\` stores values`,
      );
  }
  return warnings;
}

const unlessRefused = <T>(request: Promise<T>): Promise<T | undefined> =>
  request.catch((error: unknown) => {
    if (error instanceof UnexpectedResponse) return undefined;
    throw error;
  });

/** Says why the domains of an app do not reach it, and which command changes that. */
export function ingressWarnings(
  { Namespaces, Address, Domains }: IngressStatus,
  { namespace, name, domains }: Route,
): readonly string[] {
  if (domains.length === 0) return [];
  if (!Namespaces.includes(namespace))
    return [
      `no ingress serves the domains of this namespace; \`steppe ingress enable -namespace=${shellWord(namespace)}\` changes that`,
    ];
  if (Address === '')
    return [
      `the ingress is not running, so no domain answers; \`steppe job status -namespace=${INGRESS} ${INGRESS}\` shows why`,
    ];
  return Domains.filter(
    (each) => each.Taken && each.Namespace === namespace && each.App === name && domains.includes(each.Name),
  ).map((each) => `the domain ${each.Name} belongs to another app; \`${allowCommand(each)}\` gives it to this one`);
}

/** The command with which an operator hands a domain over to the app that claims it. */
export const allowCommand = ({ Name, Namespace, App }: IngressStatus['Domains'][number]): string =>
  `steppe ingress allow -namespace=${shellWord(Namespace)} -app=${shellWord(App)} ${shellWord(Name)}`;
