// An alert whose data a poll could not read is in an unknown state. It keeps firing, because it may well still apply.
import { oneLine } from '@steppe/values/internal';
import type { Checked, Gap } from '../../diagnosis/checks/check.js';
import { isConnected } from '../../diagnosis/conditions/node-conditions.js';
import { valueOf } from '../../diagnosis/facts/fact.js';
import type { RegionFacts } from '../../diagnosis/facts/region-facts.js';
import type { HealthRow } from '../../diagnosis/facts/job-health-rows.js';
import { domainSubject, namespacedSubject, nodeSubject, serverSubject, type Subject } from '../../diagnosis/subject.js';
import { storedSubject } from '../alert-state.js';
import { digest, namespaceOwner, type Evaluation } from '../alert.js';
import type { PolledFacts } from '../polling-reader.js';
import { familyOf, JOB_FAMILY, NODE_FAMILY } from './families.js';

/** Tracked alerts have only the stored form of their subject, so gaps are compared in that form. */
const storedLabel = (label: string): string => storedSubject(oneLine(label));
/** The key without a label stands for all subjects of the check's family. */
const gapKey = (check: string, label = ''): string => `${familyOf(check)} ${storedLabel(label)}`;

/** Returns the function that tells whether a poll lacked the data for an alert. */
export function unknownStateTest(facts: PolledFacts, reportedGaps: readonly Checked<Gap>[]): Evaluation['isUnknown'] {
  const { region, jobHealth } = facts;
  const gaps = new Set([
    ...reportedGaps.map(({ check, subject }) => gapKey(check, subject?.label)),
    ...jobGaps(facts),
    ...ingressGaps(region),
    ...(isCounted(region) ? [] : [gapKey('jobs.requests')]),
  ]);
  const silentAgents = new Set(silentAgentsIn(region).map(({ label }) => storedLabel(label)));
  const visibleOwners = new Set(jobHealth.map(({ Namespace }) => digest(namespaceOwner(Namespace))));
  const oversized = new Set(Array.from(region.oversized ?? [], (name) => digest(namespaceOwner(name))));
  return ({ check, subject, owner }) =>
    oversized.has(owner) ||
    gaps.has(gapKey(check)) ||
    gaps.has(gapKey(check, subject)) ||
    // The alert about a lost node needs no answer from that node, and must resolve if the node has left on purpose.
    (familyOf(check) !== NODE_FAMILY && silentAgents.has(storedLabel(subject))) ||
    (check.startsWith('jobs.') && 'missing' in region.seesAllJobs && !visibleOwners.has(owner));
}

/** Whether the poll has learned which apps have failing requests. Without an ingress, none has. */
const isCounted = ({ domains, failingApps }: RegionFacts): boolean =>
  domains?.Namespaces.length === 0 || (domains?.Address !== '' && failingApps !== undefined && 'value' in failingApps);

function jobGaps({ jobHealth }: PolledFacts): readonly string[] {
  return jobHealth
    .filter(isUndecided)
    .map(({ Namespace, ID }) => gapKey(JOB_FAMILY, namespacedSubject('job', Namespace, ID).label));
}

/** A job has not recovered while it is between two attempts, or just because its failed run was garbage-collected. */
const isUndecided = ({ Status, DeploymentID, Periodic, ChildID }: HealthRow): boolean =>
  Status === 'deploying' || (Status === 'healthy' ? Periodic && ChildID === '' : DeploymentID !== '');

function* ingressGaps({ domains }: RegionFacts): Generator<string> {
  if (domains === undefined) {
    yield* [gapKey('jobs.domains'), gapKey('jobs.traefik')];
    return;
  }
  // An ingress that is not running shows neither its certificates nor its version.
  if (domains.Address === '')
    yield* domains.Domains.map(({ Name, Namespace }) => gapKey('jobs.domains', domainSubject(Name, Namespace).label));
  if (domains.Namespaces?.length && domains.traefik === undefined) yield gapKey('jobs.traefik');
}

/** Lists the agents that were not asked, or have not answered. */
const silentAgentsIn = ({ nodes, servers, agents }: RegionFacts): readonly Subject[] => [
  ...(valueOf(nodes) ?? []).filter((node) => !isConnected(node)).map(nodeSubject),
  ...(valueOf(servers) ?? []).filter(({ Status }) => Status !== 'alive').map(({ Name }) => serverSubject(Name)),
  ...agents.filter(({ settings }) => 'missing' in settings).map(({ subject }) => subject),
];
