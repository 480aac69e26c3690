import type { AgentMember } from '@steppe/api';
import type { CheckResult } from '../facts/agent-facts.js';
import { hasCode } from '../facts/health-codes.js';

/** Whether `region.leader` has the remedy for a health result. */
export const explainsOutage = (result: CheckResult): boolean => hasCode(result, 'NO_QUORUM', 'UNJOINED', 'GATHERING');

export const isAlive = ({ Status }: AgentMember): boolean => Status === 'alive';
/** With an external etcd, the quorum is that cluster's, and one server is enough. */
export const needQuorum = (servers: readonly AgentMember[]): boolean =>
  servers.some(({ Tags }) => Tags?.['etcd_port'] !== undefined || Tags?.['build']?.includes('steppe') !== true);
