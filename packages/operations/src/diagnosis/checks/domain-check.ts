import {
  allowCommand,
  certificateProblem,
  leavesOutDomains,
  ORDER_IS_WAITING,
  REORDER_COMMAND,
  quotaProblem,
  type DomainFacts,
} from '@steppe/apps/internal';
import { shellWord } from '@steppe/command-line';
import { INGRESS_JOB } from '@steppe/domain/internal';
import { domainSubject, INGRESS, namespaceSubject } from '../subject.js';
import { given, quoting, type Check, type Finding, type Outcome } from './check.js';

type Domain = DomainFacts['Domains'][number];
type Validity = Parameters<typeof certificateProblem>[0];

interface FaultyCertificate extends Omit<DomainFacts['certificates'][string], 'validity'> {
  readonly validity: Validity;
  readonly problem: string;
}

const enableCommand = (namespace: string): string => `steppe ingress enable -namespace=${shellWord(namespace)}`;

const HAZARDS = {
  'no-controller':
    'It has no controller, so it can send requests to unhealthy instances, and any job can take a domain',
  'old-controller':
    'Its controller is outdated, so any namespace that it serves can end it with a tag, and then answer for all domains',
  'old-image': 'It has the default image of an earlier release, which can have known security holes',
};

function judgeIngress({ Namespaces: [namespace], Address, HasController, ...facts }: DomainFacts): readonly Outcome[] {
  if (namespace === undefined) return [];
  if (Address === '') {
    const remedy = `\`steppe job status -namespace=${INGRESS_JOB.namespace} ${INGRESS_JOB.id}\` shows why. If its node is lost, move it with \`${enableCommand(namespace)} -node=NODE\`.`;
    return [{ severity: 'critical', subject: INGRESS, cause: 'It is not running, so no domain answers', remedy }];
  }
  const hazard = HasController ? facts.hazard : 'no-controller';
  if (hazard === undefined) return [];
  const remedy = `Run \`${enableCommand(namespace)}${hazard === 'old-image' ? ' -update' : ''}\`, which restarts it, and keeps its settings and certificates.`;
  return [{ severity: 'warning', subject: INGRESS, cause: HAZARDS[hazard], remedy }];
}

const judgeQuotas = ({ Shares = [] }: DomainFacts): readonly Outcome[] =>
  Shares.flatMap((share): readonly Outcome[] => {
    const { excess, loss } = quotaProblem(share) ?? {};
    if (excess === undefined) return [];
    const consequence = loss === undefined ? 'refuses jobs that add to that' : `leaves out ${loss}`;
    const cause = `It exceeds its share of the ingress, which ${consequence}`;
    return [{ severity: 'warning', subject: namespaceSubject(share.Namespace), cause, remedy: `The ${excess}.` }];
  });

function judgeDomain(ingress: DomainFacts, domain: Domain, nowMs: number): readonly Outcome[] {
  const { Namespaces, certificates } = ingress;
  const { Name, Namespace, App, Taken } = domain;
  const subject = domainSubject(Name, Namespace);
  const warning = (cause: string, remedy: string): readonly Outcome[] => [
    { severity: 'warning', subject, cause, remedy },
  ];
  if (!Namespaces.includes(Namespace))
    return warning(
      `No ingress serves the namespace ${Namespace}, so the domain does not reach the app ${App}`,
      `Run \`${enableCommand(Namespace)}\`.`,
    );
  if (Taken)
    return warning(
      `The app ${App} in the namespace ${Namespace} names it, but another one owns it`,
      `Remove it from that app, or hand it over with \`${allowCommand(domain)}\`.`,
    );
  const facts = certificates[Name];
  if (facts === undefined) return [];
  const judge = (validity: Validity): readonly Outcome[] => {
    const problem =
      certificateProblem(validity, nowMs) ??
      (facts.source === 'earlier' ? 'still has the certificate of an earlier ACME server' : undefined);
    if (problem === undefined) return [];
    const severity = (validity?.untilMs ?? 0) > nowMs ? 'warning' : 'critical';
    return [{ severity, subject, ...explainCertificate(ingress, domain, { ...facts, validity, problem }) }];
  };
  return given(facts.validity, judge, subject);
}

function explainCertificate(
  ingress: DomainFacts,
  { Namespace, App }: Domain,
  { validity, problem, source, error, isWaiting }: FaultyCertificate,
): Pick<Finding, 'cause' | 'causeWithOutput' | 'remedy'> {
  const wasNeverOrdered = validity === null && error === undefined && isWaiting !== true;
  if (wasNeverOrdered && leavesOutDomains(ingress, Namespace, App)) {
    const remedy = `Remove domains, or raise the share with \`${enableCommand(Namespace)} -max-domains=COUNT\`.`;
    return { cause: `It is not served, and the share leaves out domains of the app ${App}`, remedy };
  }
  if (source === 'own')
    return { cause: `It ${problem}`, remedy: 'Add a new one with `steppe ingress certificate add`.' };
  if (isWaiting === true && error === undefined) {
    const remedy = `Wait for the next hour, or raise its share with \`${enableCommand(Namespace)} -max-orders=COUNT\`.`;
    return { cause: `It ${problem}, and ${ORDER_IS_WAITING}`, remedy };
  }
  const reorder = ingress.HasController ? REORDER_COMMAND : enableCommand(Namespace);
  const remedy = `Make the domain lead to the node of the ingress, and open its port 80 to the certificate authority. The ingress asks again after \`${reorder}\`, up to four times an hour.`;
  return error === undefined
    ? { cause: `It ${problem}. The ingress may still be asking for one`, remedy }
    : { ...quoting(`It ${problem}`, error), remedy };
}

/** Checks the ingress, the quotas of its namespaces, and the certificate of each domain. */
export const DOMAIN_CHECK: Check = {
  id: 'jobs.domains',
  applies: ({ region: { domains } }) => domains !== undefined && domains.Domains.length + domains.Namespaces.length > 0,
  judge: ({ region: { domains }, nowMs }) =>
    domains === undefined
      ? []
      : [
          ...judgeIngress(domains),
          ...judgeQuotas(domains),
          ...domains.Domains.flatMap((each) => judgeDomain(domains, each, nowMs)),
        ],
};
