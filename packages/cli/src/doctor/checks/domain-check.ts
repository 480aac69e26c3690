import { INGRESS } from '@steppe/apps/internal';
import { shellWord } from '@steppe/command-line';
import type { DomainFacts } from '../facts/domain-facts.js';
import { given, type Check, type Outcome } from './check.js';

const ASK_AGAIN = `Make the domain lead to the node of the ingress, and open its port 80 to the certificate authority. Traefik asks again after \`steppe job restart -yes -namespace=${INGRESS} ${INGRESS}\`.`;

function findingsOf(
  { domain, namespace, isServed, validUntilMs, error }: DomainFacts,
  nowMs: number,
): readonly Outcome[] {
  const subject = `domain ${domain}`;
  if ('missing' in isServed) return [{ subject, reason: isServed.missing }];
  if (!isServed.value) {
    const cause = `No ingress serves the namespace ${namespace}, so the domain has no certificate`;
    return [
      {
        severity: 'warning',
        subject,
        cause,
        remedy: `Run \`steppe ingress enable -namespace=${shellWord(namespace)}\`.`,
      },
    ];
  }
  const judge = (untilMs: number): readonly Outcome[] => {
    const state = untilMs === 0 ? 'The ingress has no certificate for it' : 'Its certificate has expired';
    const cause =
      error === undefined ? `${state}, and has logged no reason. It may still be asking for one` : `${state}: ${error}`;
    return untilMs > nowMs ? [] : [{ severity: 'critical', subject, cause, remedy: ASK_AGAIN }];
  };
  return given(validUntilMs, judge, subject);
}

export const DOMAIN_CHECK: Check = {
  id: 'jobs.domains',
  applies: ({ region }) => (region.domains ?? []).length > 0,
  judge: ({ region, nowMs }) => (region.domains ?? []).flatMap((each) => findingsOf(each, nowMs)),
};
