/** A part of a node's status description, from which a new leader learns of the wait. */
export const RESTART_NOTICE = 'Its agent is restarting';

/** The leader's reply to a node that announces a restart of its agent. */
export interface RestartGrant {
  /** For how long it waits from now on, milliseconds; 0 if the node has already missed its heartbeats. */
  readonly waitMs: number;
  /** The index of the state before the restart. */
  readonly index: number;
}

/** A job whose allocations were stopped or replaced while their node counted as gone. */
export interface RestartLoss {
  readonly namespace: string;
  readonly jobId: string;
}

/** What a program needs to call the servers as a node. */
export interface NodeAccess {
  readonly nodeId: string;
  readonly secretId: string;
  readonly region: string;
  /** RPC addresses. */
  readonly servers: readonly string[];
  /** In PEM. */
  readonly tls: { readonly ca: string; readonly cert: string; readonly key: string };
}

/** Calls the servers in place of a node's agent. The calls reject unless a server answers. */
export interface RestartLink {
  announce(node: NodeAccess): Promise<RestartGrant>;
  findLosses(node: NodeAccess, sinceIndex: number): Promise<readonly RestartLoss[]>;
}
