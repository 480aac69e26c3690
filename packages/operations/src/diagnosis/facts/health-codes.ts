export type HealthCode =
  | 'NO_QUORUM'
  | 'UNJOINED'
  | 'GATHERING'
  | 'ETCD_MEMBER_FAILING'
  | 'ETCD_FULL'
  | 'HEARTBEAT_OVERDUE'
  | 'DISK_FULL'
  | 'ETCD_DATA_DAMAGED'
  | 'ETCD_DATA_REPLACED'
  | 'OVERLOADED'
  | 'SERVER_COPIED';

interface Coded {
  readonly message: string;
  readonly code?: string | undefined;
}

export const hasCode = ({ code }: Coded, ...wanted: readonly HealthCode[]): boolean =>
  wanted.some((each) => each === code);

/** Recognizes Nomad's messages for a missing leader, which have no code. Steppe may append a cause to them. */
export const saysNoLeader = ({ message }: Coded): boolean => /^no (cluster )?leader(:|$)/i.test(message);

/** This cause has no code of its own, because monitors expect `NO_QUORUM` for it. */
export const saysEtcdHangs = (result: Coded): boolean =>
  hasCode(result, 'NO_QUORUM') && result.message.includes('has stopped answering');
