import type { ApiClient } from '@steppe/api';
import { shellWord } from '@steppe/command-line';
import { appError } from '../errors.js';
import { INGRESS } from './ingress-settings.js';
import { readIngress, type IngressView } from './ingress-status.js';
import type { Route } from './routes.js';

/** Warns if nothing will serve the domains. Where the servers do not, it refuses one that the token sees in another app. */
export async function requireFreeDomains(client: ApiClient, route: Route, warn: (text: string) => void): Promise<void> {
  const { namespace, name, domains } = route;
  if (domains.length === 0) return route.sticky === true ? warn('"sticky" has no effect without a domain') : undefined;
  const ingress = await readIngress(client, { namespace });
  const { Namespaces = [], unchecked } = ingress;
  // A namespace that the ingress leaves out must not block a domain.
  const taken = unchecked
    .filter(({ Name }) => domains.includes(Name))
    .find(({ Namespace, App }) =>
      Namespace === namespace ? App !== name : Namespaces.length === 0 || Namespaces.includes(Namespace),
    );
  if (taken !== undefined)
    throw appError(
      'APP_REFUSED',
      `The domain ${taken.Name} belongs to the app "${taken.App}" in the namespace "${taken.Namespace}". Remove it there first.`,
    );
  for (const text of ingressWarnings(ingress, route)) warn(text);
}

/** Why domains of an app do not reach it. */
export function ingressWarnings(
  { Namespaces, Address, Domains }: IngressView,
  { namespace, name, domains }: Route,
): readonly string[] {
  if (Namespaces === undefined || domains.length === 0) return [];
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

export const allowCommand = ({ Name, Namespace, App }: IngressView['Domains'][number]): string =>
  `steppe ingress allow -namespace=${shellWord(Namespace)} -app=${shellWord(App)} ${shellWord(Name)}`;
