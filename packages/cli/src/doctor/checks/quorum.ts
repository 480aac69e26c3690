import type { AgentMember } from '@steppe/api';

export const REGION = 'the region';
/** Part of the health message of a server whose etcd member knows no leader. */
export const NO_QUORUM = 'has no quorum';
/** Part of the health message of a server that has no state, and knows no other server. */
export const UNJOINED = 'no cluster to join';
export const GATHERING = 'waiting for servers to bootstrap';

/** Whether `region.leader` has the remedy for a health message. */
export const explainsOutage = (message: string): boolean =>
  [NO_QUORUM, UNJOINED, GATHERING].some((text) => message.includes(text));

export const isAlive = ({ Status }: AgentMember): boolean => Status === 'alive';
export const expectedOf = (servers: readonly AgentMember[]): number =>
  Math.max(0, ...servers.map(({ Tags }) => Number(Tags?.['expect']) || 0));
/** With an external etcd, the quorum is that cluster's, and one server is enough. */
export const needQuorum = (servers: readonly AgentMember[]): boolean =>
  servers.some(({ Tags }) => Tags?.['etcd_port'] !== undefined || Tags?.['build']?.includes('steppe') !== true);
