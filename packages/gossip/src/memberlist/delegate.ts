import type { NodeState, NodeVersions } from '../wire/memberlist-message.js';

/** A node as the failure detector sees it. Immutable: every change creates a new object. */
export interface GossipNode {
  readonly name: string;
  /** 4 or 16 bytes, exactly as announced. */
  readonly address: Uint8Array;
  /** `address` as a string. */
  readonly host: string;
  readonly port: number;
  /** Opaque to this layer. At most 512 bytes. */
  readonly meta: Uint8Array;
  readonly versions: NodeVersions;
  readonly incarnation: number;
  readonly state: NodeState;
  /** Monotonic time of the last change of `state`, in milliseconds. */
  readonly stateSinceMs: number;
}

/**
 * Extends a {@link Memberlist} with an upper layer. All hooks are optional and called synchronously during protocol
 * work. They must not block, and their exceptions are logged and discarded. Byte arrays passed to a hook belong to the
 * hook; returned ones must not be modified afterwards by either side.
 */
export interface MemberlistDelegate {
  /** This node's metadata, at most 512 bytes. Called at start and by `updateMeta`. */
  localMeta?(): Uint8Array;
  /** Called when a user message arrives by datagram or stream. */
  onMessage?(payload: Uint8Array): void;
  /**
   * Returns user messages to piggyback: at most `limitBytes` in total, counting `overheadBytes` for each on top of its
   * length. Each returned message counts as sent once.
   */
  takeBroadcasts?(limits: { readonly overheadBytes: number; readonly limitBytes: number }): readonly Uint8Array[];
  /**
   * Whether `takeBroadcasts` has anything to return, to save work while there is nothing to broadcast. Without this
   * hook, `takeBroadcasts` is always called.
   */
  hasBroadcasts?(): boolean;
  /** The upper layer's local state for a push/pull. */
  localState?(options: { readonly join: boolean }): Uint8Array;
  /** Merges a peer's state from a push/pull. */
  mergeState?(state: Uint8Array, options: { readonly join: boolean }): void;
  onJoin?(node: GossipNode): void;
  /** Called when a node has died or left; `node.state` says which. */
  onLeave?(node: GossipNode): void;
  /**
   * Called when a node's metadata has changed, possibly together with its versions. As in memberlist, a change of
   * versions alone is not reported.
   */
  onUpdate?(node: GossipNode): void;
  /** Called when another address claims the name of `existing`. */
  onConflict?(existing: GossipNode, other: GossipNode): void;
  /** Payload of this node's acks to direct pings. */
  ackPayload?(): Uint8Array;
  /** Called when a direct ping has been answered. */
  onPingCompleted?(node: GossipNode, rttMs: number, payload: Uint8Array): void;
  /** Returns a reason to refuse an announced node. */
  refuseAlive?(node: GossipNode): string | undefined;
  /** Returns a reason to refuse the entire push/pull of a join. `nodes` is the peer's list, with nodes in any state. */
  refuseMerge?(nodes: readonly GossipNode[]): string | undefined;
}
