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
import { given, type Check, type Outcome } from './check.js';

const enable = (namespace: string): string => `steppe ingress enable -namespace=${shellWord(namespace)}`;

const HAZARDS = {
  'no-controller':
    'It has no controller, so it can send requests to unhealthy instances, and any job can take a domain',
  'old-controller':
    'Its controller is outdated, so any namespace that it serves can end it with a tag, and then answer for all domains',
  'old-image': 'It has the default image of an earlier release, which can have known security holes',
};

function judgeIngress({ Namespaces: [namespace], Address, HasController, ...facts }: DomainFacts): readonly Outcome[] {
  if (namespace === undefined) return [];
  const subject = 'ingress';
  if (Address === '') {
    const remedy = `\`steppe job status -namespace=${INGRESS_JOB.namespace} ${INGRESS_JOB.id}\` shows why. If its node is lost, move it with \`${enable(namespace)} -node=NODE\`.`;
    return [{ severity: 'critical', subject, cause: 'It is not running, so no domain answers', remedy }];
  }
  const hazard = HasController ? facts.hazard : 'no-controller';
  if (hazard === undefined) return [];
  const remedy = `Run \`${enable(namespace)}${hazard === 'old-image' ? ' -update' : ''}\`, which restarts it, and keeps its settings and certificates.`;
  return [{ severity: 'warning', subject, cause: HAZARDS[hazard], remedy }];
}

const judgeShares = ({ Shares = [] }: DomainFacts): readonly Outcome[] =>
  Shares.flatMap((share): readonly Outcome[] => {
    const { excess, loss } = quotaProblem(share) ?? {};
    if (excess === undefined) return [];
    const cause = `It exceeds its share of the ingress, which ${loss === undefined ? 'refuses jobs that add to that' : `leaves out ${loss}`}`;
    return [{ severity: 'warning', subject: `namespace ${share.Namespace}`, cause, remedy: `The ${excess}.` }];
  });

function judgeDomain(ingress: DomainFacts, domain: DomainFacts['Domains'][number], nowMs: number): readonly Outcome[] {
  const { Namespaces, HasController, certificates } = ingress;
  const { Name, Namespace, App, Taken } = domain;
  const subject = `domain ${Name}`;
  const warning = (cause: string, remedy: string): readonly Outcome[] => [
    { severity: 'warning', subject, cause, remedy },
  ];
  if (!Namespaces.includes(Namespace))
    return warning(
      `No ingress serves the namespace ${Namespace}, so the domain does not reach the app ${App}`,
      `Run \`${enable(Namespace)}\`.`,
    );
  if (Taken)
    return warning(
      `The app ${App} in the namespace ${Namespace} names it, but another one owns it`,
      `Remove it from that app, or hand it over with \`${allowCommand(domain)}\`.`,
    );
  const facts = certificates[Name];
  if (facts === undefined) return [];
  const { source, error, isWaiting } = facts;
  const judge = (validity: Parameters<typeof certificateProblem>[0]): readonly Outcome[] => {
    const problem =
      certificateProblem(validity, nowMs) ??
      (source === 'earlier' ? 'still has the certificate of an earlier ACME server' : undefined);
    if (problem === undefined) return [];
    const severity = (validity?.untilMs ?? 0) > nowMs ? 'warning' : 'critical';
    if (validity === null && error === undefined && isWaiting !== true && leavesOutDomains(ingress, Namespace, App)) {
      const remedy = `Remove domains, or raise the share with \`${enable(Namespace)} -max-domains=COUNT\`.`;
      return [
        { severity, subject, cause: `It is not served, and the share leaves out domains of the app ${App}`, remedy },
      ];
    }
    if (source === 'own')
      return [
        { severity, subject, cause: `It ${problem}`, remedy: 'Add a new one with `steppe ingress certificate add`.' },
      ];
    if (isWaiting === true && error === undefined) {
      const remedy = `Wait for the next hour, or raise its share with \`${enable(Namespace)} -max-orders=COUNT\`.`;
      return [{ severity, subject, cause: `It ${problem}, and ${ORDER_IS_WAITING}`, remedy }];
    }
    const cause =
      error === undefined ? `It ${problem}. The ingress may still be asking for one` : `It ${problem}: ${error}`;
    const remedy = `Make the domain lead to the node of the ingress, and open its port 80 to the certificate authority. The ingress asks again after \`${HasController ? REORDER_COMMAND : enable(Namespace)}\`, up to four times an hour.`;
    return [{ severity, subject, cause, remedy }];
  };
  return given(facts.validity, judge, subject);
}

export const DOMAIN_CHECK: Check = {
  id: 'jobs.domains',
  applies: ({ region: { domains } }) => domains !== undefined && domains.Domains.length + domains.Namespaces.length > 0,
  judge: ({ region: { domains }, nowMs }) =>
    domains === undefined
      ? []
      : [
          ...judgeIngress(domains),
          ...judgeShares(domains),
          ...domains.Domains.flatMap((each) => judgeDomain(domains, each, nowMs)),
        ],
};
