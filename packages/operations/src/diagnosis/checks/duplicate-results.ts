// One problem shows in the health of several agents. These tests keep the doctor from reporting it more than once.
import type { CheckResult } from '../facts/agent-facts.js';
import { valueOf } from '../facts/fact.js';
import { hasCode, saysNoLeader } from '../facts/health-codes.js';
import type { RegionFacts } from '../facts/region-facts.js';
import { explainsOutage } from './quorum.js';

const isDamage = (result: CheckResult): boolean => hasCode(result, 'ETCD_DATA_DAMAGED');

/** Whether a result only repeats that no server answers, or that the region has no leader and why. */
export function repeatsOutage({ leader, health }: RegionFacts, result: CheckResult): boolean {
  const answer = valueOf(leader);
  if (answer !== undefined && answer.address !== '') return false;
  // Without a leader, no node can send its heartbeats.
  if (hasCode(result, 'HEARTBEAT_OVERDUE')) return true;
  if (answer === undefined) return false;
  // The finding about the missing leader has only the causes that the asked server reports.
  const isReportedDamage = isDamage(result) && valueOf(health)?.some(isDamage) === true;
  return isReportedDamage || saysNoLeader(result) || explainsOutage(result);
}

/** Whether an agent's diagnostics have this result, so that another check reports it. */
export const isDiagnosed = ({ agents }: RegionFacts, { message }: CheckResult): boolean =>
  agents.some(({ diagnostics }) => valueOf(diagnostics)?.checks.some((check) => check.message === message));
