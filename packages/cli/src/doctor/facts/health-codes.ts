/** Agents up to 0.3.0 send no codes, and no agent sends one for a text of Nomad. */
const CODES_BY_TEXT = [
  [/has no quorum/, 'NO_QUORUM'],
  [/no cluster to join/, 'UNJOINED'],
  [/waiting for servers to bootstrap/, 'GATHERING'],
  [/on this server only/, 'ETCD_MEMBER_FAILING'],
  [/etcd is (nearly )?full/, 'ETCD_FULL'],
  [/^the heartbeat is overdue/, 'HEARTBEAT_OVERDUE'],
  [/\bdisk\b/, 'DISK_FULL'],
] as const;

export type HealthCode =
  | (typeof CODES_BY_TEXT)[number][1]
  | 'ETCD_DATA_DAMAGED'
  | 'ETCD_DATA_REPLACED'
  | 'OVERLOADED'
  | 'SERVER_COPIED';

interface Coded {
  readonly message: string;
  readonly code?: string | undefined;
}

export const hasCode = ({ message, code }: Coded, ...wanted: readonly HealthCode[]): boolean =>
  wanted.some((each) => each === (code || CODES_BY_TEXT.find(([text]) => text.test(message))?.[1]));

/** Nomad's texts, after which Steppe may name the cause. */
export const saysNoLeader = ({ message }: Coded): boolean => /^no (cluster )?leader(:|$)/i.test(message);

/** This cause has no code of its own, because monitors expect `NO_QUORUM` for it. */
export const saysEtcdHangs = (result: Coded): boolean =>
  hasCode(result, 'NO_QUORUM') && result.message.includes('has stopped answering');
