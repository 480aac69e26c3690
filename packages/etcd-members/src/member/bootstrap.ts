import type { Cluster } from './member-state-file.js';

/** What a server reports to its peers about its member. */
export interface MemberReport {
  /** `server.bootstrap_expect` */
  readonly expect: number;
  /** Version of the installed etcd. Earlier releases do not report it. */
  readonly etcdVersion?: string | undefined;
  /** Set by a server without a member until its etcd version has been approved for joining. */
  readonly isHeldBack?: boolean;
  /** Ids of the servers that it has seen leave. Earlier releases do not report them. */
  readonly leftServers?: readonly string[];
  /** Absent while the server has no member. */
  readonly cluster?: Cluster & {
    /** Whether it has a leader, as far as the server knows. */
    readonly isWorking: boolean;
    /** Index of the newest entry in the member's log. */
    readonly logIndex: number;
    /** Absent while the state is not open, and in reports of earlier releases. */
    readonly holdings?: Holdings | undefined;
  };
}

/** What the state of a cluster contains. */
export interface Holdings {
  readonly nodes: number;
  readonly jobs: number;
}

/** Another live server of the region. */
export interface Peer {
  readonly id: string;
  readonly name: string;
  /** Whether it runs a member, or will. */
  readonly runsMember: boolean;
  /** `undefined` if it does not respond. */
  readonly report: MemberReport | undefined;
}

/** Next step of a server without a member. */
export type BootstrapStep =
  | { readonly kind: 'join'; readonly cluster: Cluster }
  /** Server ids of the initial members, including the local one. */
  | { readonly kind: 'bootstrap'; readonly members: readonly string[] }
  | { readonly kind: 'wait'; readonly reason: string; readonly code?: string };

const wait = (reason: string, code?: string): BootstrapStep => ({ kind: 'wait', reason, ...(code && { code }) });

/**
 * Decides how a server without a member gets one: it joins the cluster of its peers, or the server with the smallest id
 * bootstraps a cluster once `bootstrap_expect` servers are alive.
 */
export function nextBootstrapStep(
  self: { readonly id: string; readonly expect: number },
  others: readonly Peer[],
): BootstrapStep {
  const clusters = others.flatMap(({ report }) => report?.cluster ?? []);
  if (clusters.length > 0) {
    const working = clusters.filter(({ isWorking }) => isWorking).toSorted((a, b) => b.epoch - a.epoch);
    const [newest] = working;
    if (newest === undefined) return wait('the etcd cluster has no leader');
    if (working.some(({ id }) => id !== newest.id)) return wait('the other servers belong to different etcd clusters');
    return { kind: 'join', cluster: { id: newest.id, epoch: newest.epoch } };
  }
  const alone = others.find(({ runsMember }) => !runsMember);
  if (alone !== undefined) {
    return wait(
      `server ${alone.name} runs as a single server: set its server.bootstrap_expect to ${self.expect}, and restart it`,
    );
  }
  const silent = others.find(({ report }) => report === undefined);
  if (silent !== undefined) return wait(`server ${silent.name} is not responding`);
  const ids = [self.id, ...others.map(({ id }) => id)].toSorted();
  if (self.expect === 0)
    return wait(
      'no cluster to join: name a server of the region with `steppe join` or in retry_join; only a new region needs server.bootstrap_expect',
      'UNJOINED',
    );
  if (ids.length < self.expect)
    return wait(`waiting for servers to bootstrap: found ${ids.length} of ${self.expect}`, 'GATHERING');
  const other = others.find(({ report }) => report?.expect !== self.expect && report?.expect !== 0);
  if (other !== undefined) {
    return wait(`server.bootstrap_expect is ${self.expect} here, and ${other.report?.expect} on server ${other.name}`);
  }
  return ids[0] === self.id
    ? { kind: 'bootstrap', members: ids.slice(0, self.expect) }
    : wait('waiting for another server to bootstrap the region');
}
