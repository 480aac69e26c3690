import type { ApiClient } from '@steppe/api';
import { unlessDenied, unlessMissing } from '@steppe/api/internal';
import { ingressSettingsOf } from '@steppe/apps/internal';
import {
  appPart,
  describeExcess,
  domainPart,
  INGRESS_JOB,
  instancePart,
  limitOfShare,
  sumOfUse,
  termsOf,
  UseTally,
  type IngressUse,
} from '@steppe/domain/internal';

/** Describes the namespaces that exceed their shares of the ingress, on servers that have no shares yet. */
export async function checkShares(client: ApiClient): Promise<readonly string[]> {
  const table = await unlessDenied(unlessMissing(client.get('/v1/steppe/ingress/routes', { namespace: '*' })));
  if (table === undefined || Object.hasOwn(table, 'Namespaces')) return [];
  const { terms = [] } =
    ingressSettingsOf(await unlessDenied(unlessMissing(client.get('/v1/job/{id}', INGRESS_JOB)))) ?? {};
  const uses = new Map<string, IngressUse>();
  for (const service of [...table.Apps, ...table.Services.map((each) => ({ ...each, Domains: undefined }))]) {
    const { Namespace, Name: name, Instances, Domains } = service;
    const isApp = Domains !== undefined;
    const { use } = new UseTally([
      ...(isApp ? [appPart(name), ...Domains.map(domainPart)] : []),
      ...Instances.map(({ Address: address, Tags: tags }) => instancePart({ name, address, tags, ports: 1, isApp })),
    ]);
    uses.set(Namespace, sumOfUse([use, uses.get(Namespace) ?? []].flat()));
  }
  return [...uses].flatMap(
    ([name, use]) => describeExcess(name, 'needs', use, limitOfShare(termsOf(terms, name))) ?? [],
  );
}
