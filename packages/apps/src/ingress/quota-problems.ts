// Describes the namespaces that exceed their quota of the ingress. The API and the messages call a quota a share.
import type { IngressStatus } from '@steppe/api';
import { describeExcess, type QuotaUsage } from '#ingress';

type QuotaStatus = NonNullable<IngressStatus['Shares']>[number];

interface QuotaProblem {
  /** Says by how much the namespace exceeds its quota, and how to raise that. */
  readonly excess: string;
  /** Names the instances and domains that the ingress leaves out, if there are any. */
  readonly loss: string | undefined;
}

const MAX_NAMED = 10;

const usageOf = ({ Routes, Bytes, Domains }: QuotaStatus['Use']): QuotaUsage => ({
  routes: Routes,
  bytes: Bytes,
  domains: Domains,
});

/** Describes the excess of a namespace; `undefined` if it is within its quota. */
export function quotaProblem({ Namespace, Use, Limit, LeftOut }: QuotaStatus): QuotaProblem | undefined {
  const excess = describeExcess(Namespace, 'needs', usageOf(Use), usageOf(Limit));
  if (excess === undefined) return undefined;
  const named = LeftOut.slice(0, MAX_NAMED).map(({ Name, Instances, Domains }) => {
    const parts = [countOf(Instances, 'instance'), countOf(Domains, 'domain')].flat();
    return `${parts.join(' and ')} of ${JSON.stringify(Name)}`;
  });
  return {
    excess,
    loss: named.length === 0 ? undefined : `${named.join(', ')}${LeftOut.length > MAX_NAMED ? ', and more' : ''}`,
  };
}

const countOf = (count: number, noun: string): readonly string[] =>
  count === 0 ? [] : [`${count} ${noun}${count === 1 ? '' : 's'}`];

/** Whether the quota leaves out any domain of an app. The ingress presents no certificate for such a domain. */
export const leavesOutDomains = (
  { Shares = [] }: Pick<IngressStatus, 'Shares'>,
  namespace: string,
  app: string,
): boolean =>
  Shares.some(
    ({ Namespace, LeftOut }) =>
      Namespace === namespace && LeftOut.some(({ Job, Domains }) => Job === app && Domains > 0),
  );

/** Warns the owner of an app that its namespace exceeds its quota. The app's own services are named first. */
export function quotaWarnings(
  { Shares = [] }: Pick<IngressStatus, 'Shares'>,
  namespace: string,
  app: string,
): readonly string[] {
  return Shares.filter(({ Namespace }) => Namespace === namespace).flatMap((status) => {
    const LeftOut = status.LeftOut.toSorted((a, b) => Number(b.Job === app) - Number(a.Job === app));
    const { excess, loss } = quotaProblem({ ...status, LeftOut }) ?? {};
    return excess === undefined ? [] : `the ingress leaves out ${loss ?? 'what exceeds a share'}: the ${excess}`;
  });
}
