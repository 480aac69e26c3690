/** A server that shares the state of the region, as the gossip pool and the storage know it. */
export interface RegionServer {
  /** Server UUID; the address if the gossip pool does not know the server. */
  readonly id: string;
  /** Member name; `undefined` if this server has never seen it. */
  readonly name: string | undefined;
  /** RPC address; empty if it is not known. */
  readonly address: string;
  /** Status in the gossip pool, such as `alive`; `none` if the pool does not know the server. */
  readonly status: string;
  /** Program version; empty if it is not known. */
  readonly version: string;
  readonly isLeader: boolean;
  /** Whether the server counts toward the quorum. */
  readonly isVoter: boolean;
}

/** A server's report on its replica of the state. */
export interface ServerReport {
  /** Its last applied index. */
  readonly index: number;
  /** Term of the leader that it follows. */
  readonly term: number;
  /** Upper bound on the staleness of its state. */
  readonly ageMs: number;
  /** Whether its own etcd member is failing; missing in reports of earlier versions. */
  readonly isMemberFailing?: boolean;
  /** Its wall clock, Unix milliseconds; missing in reports of earlier versions. */
  readonly nowMs?: number;
  /** The names of its extensions; missing in reports of earlier versions. */
  readonly extensions?: readonly string[];
}
