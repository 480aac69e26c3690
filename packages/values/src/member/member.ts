/** State of a member, as named by serf. `none` is only the zero value. */
export type MemberStatus = 'none' | 'alive' | 'leaving' | 'left' | 'failed';

/** Protocol versions of a member: lowest, highest, and the one in use. */
export interface ProtocolRange {
  readonly min: number;
  readonly max: number;
  readonly current: number;
}

/** A member of the gossip pool, as seen by one agent at one time. */
export interface Member {
  /** `<node name>.<region>` for servers. */
  readonly name: string;
  /** Advertised gossip address, as an IP. */
  readonly address: string;
  readonly port: number;
  readonly status: MemberStatus;
  readonly tags: Readonly<Record<string, string>>;
  /** Version of the memberlist protocol. */
  readonly protocol: ProtocolRange;
  /** Version of the serf protocol. */
  readonly delegate: ProtocolRange;
}
