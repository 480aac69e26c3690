// This module checks whether visitors can reach an app at its domains.
import type { IngressStatus } from '@steppe/api';
import { mapLimit } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { Route } from '#ingress';
import { ingressWarnings } from '../ingress/domain-check.js';
import {
  askCertificate,
  certificateProblem,
  isOrderWaiting,
  ORDER_IS_WAITING,
} from '../ingress/presented-certificate.js';
import { leavesOutDomains, quotaWarnings } from '../ingress/quota-problems.js';
import type { AppHealth } from './app-health.js';

export interface DomainFinding {
  readonly text: string;
  /** The health to which the finding lowers a healthy app. It is missing if visitors are still served. */
  readonly health?: 'degraded' | 'unknown';
}

const PARALLEL_PROBES = 32;
const PROBES = { askCertificate, isOrderWaiting };

/** Checks the routes and certificates of an app's domains. Asking the ingress for each certificate can take seconds. */
export async function checkDomains(
  ingress: IngressStatus,
  route: Route,
  probes = PROBES,
): Promise<readonly DomainFinding[]> {
  const { namespace, name, domains } = route;
  const isOverQuota = leavesOutDomains(ingress, namespace, name);
  const isUp = ingress.Namespaces.includes(namespace) && ingress.Address !== '';
  const certificateFindings = await mapLimit(isUp ? domains : [], PARALLEL_PROBES, (domain) =>
    checkCertificate(ingress.Address, domain, isOverQuota, probes),
  );
  return [
    ...ingressWarnings(ingress, route).map((text) => ({ text, health: 'degraded' as const })),
    ...quotaWarnings(ingress, namespace, name).map((text) => ({
      text,
      ...(isOverQuota && { health: 'degraded' as const }),
    })),
    ...certificateFindings.flat(),
  ];
}

async function checkCertificate(
  address: string,
  domain: string,
  isOverQuota: boolean,
  probes: typeof PROBES,
): Promise<readonly DomainFinding[]> {
  try {
    const validity = await probes.askCertificate(address, domain);
    const problem = certificateProblem(validity, Date.now());
    if (problem === undefined) return [];
    const effect = (validity?.untilMs ?? 0) <= Date.now() && { health: 'degraded' as const };
    const finding = (text: string): readonly DomainFinding[] => [{ text: `the domain ${domain} ${text}`, ...effect }];
    if (await probes.isOrderWaiting(address, domain)) return finding(`${problem}, and ${ORDER_IS_WAITING}`);
    if (validity === null && isOverQuota) return finding('is not served, and may be among those that are left out');
    return finding(`${problem}; \`steppe doctor\` shows what to do`);
  } catch (error) {
    return [{ text: `the certificate of ${domain} could not be checked: ${errorMessage(error)}`, health: 'unknown' }];
  }
}

/** Adds the findings about domains to an app's health. An app is healthy only if visitors are known to be served. */
export function withDomains<App extends AppHealth>(app: App, findings: readonly DomainFinding[]): App {
  const faults = findings.filter(({ health }) => health !== undefined);
  if (faults.length === 0 || app.Health === 'stopped') return app;
  const worst = faults.some(({ health }) => health === 'degraded') ? 'degraded' : 'unknown';
  const problems = faults.map(({ text }) => ({
    Kind: 'domain',
    Message: text.charAt(0).toUpperCase() + text.slice(1),
  }));
  return { ...app, Health: app.Health === 'healthy' ? worst : app.Health, Problems: [...app.Problems, ...problems] };
}
