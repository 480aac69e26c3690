import type { IngressStatus } from '@steppe/api';
import { describeExcess, type QuotaUsage } from '#ingress';

type Share = NonNullable<IngressStatus['Shares']>[number];

const MAX_NAMED = 10;

const usageOf = ({ Routes, Bytes, Domains }: Share['Use']): QuotaUsage => ({
  routes: Routes,
  bytes: Bytes,
  domains: Domains,
});

/** `undefined` unless the namespace exceeds its share. `loss` names what the ingress leaves out, if anything. */
export function quotaProblem({
  Namespace,
  Use,
  Limit,
  LeftOut,
}: Share): { readonly excess: string; readonly loss: string | undefined } | undefined {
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

/** Whether the share leaves out any domain of an app. The ingress presents no certificate for those. */
export const leavesOutDomains = (
  { Shares = [] }: Pick<IngressStatus, 'Shares'>,
  namespace: string,
  app: string,
): boolean =>
  Shares.some(
    ({ Namespace, LeftOut }) =>
      Namespace === namespace && LeftOut.some(({ Job, Domains }) => Job === app && Domains > 0),
  );

/** For the owner of an app, whose own services are named first. */
export function quotaWarnings(
  { Shares = [] }: Pick<IngressStatus, 'Shares'>,
  namespace: string,
  app: string,
): readonly string[] {
  return Shares.filter(({ Namespace }) => Namespace === namespace).flatMap((share) => {
    const LeftOut = share.LeftOut.toSorted((a, b) => Number(b.Job === app) - Number(a.Job === app));
    const { excess, loss } = quotaProblem({ ...share, LeftOut }) ?? {};
    return excess === undefined ? [] : `the ingress leaves out ${loss ?? 'what exceeds a share'}: the ${excess}`;
  });
}
