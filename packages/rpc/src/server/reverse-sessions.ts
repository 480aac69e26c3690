import type { RpcPeerIdentity } from '../handshake/peer-identity.js';
import type { CallSession, RpcCaller } from '../session/call-session.js';

/** A session on which a client agent can be called. */
export interface ReverseSession extends RpcCaller {
  readonly peer: RpcPeerIdentity;
  /**
   * When the session was established, in Unix milliseconds. If several servers have a session with the same node, the
   * newest one is valid.
   */
  readonly establishedMs: number;
}

export interface ReverseSessionChange {
  readonly nodeId: string;
  /**
   * `connected`: the node can be called, or a newer session has replaced the previous one. `disconnected`: it can no
   * longer be called.
   */
  readonly kind: 'connected' | 'disconnected';
}

/** The client agents that have a reverse session with this server, by node id. */
export interface ReverseSessions {
  /** The newest open session of a node. */
  get(nodeId: string): ReverseSession | undefined;
  /** One session per node. */
  list(): readonly ReverseSession[];
  /** Calls `listener` synchronously after each change. @returns a function that unsubscribes it */
  onDidChange(listener: (change: ReverseSessionChange) => void): () => void;
}

interface Entry {
  readonly session: CallSession;
  readonly view: ReverseSession;
}

/**
 * The newest session of a node wins. The previous one is closed, unless it ran out of stream ids: then it is drained.
 */
export class ReverseSessionTable implements ReverseSessions {
  readonly #sessions = new Map<string, Entry>();
  readonly #listeners = new Set<(change: ReverseSessionChange) => void>();

  get(nodeId: string): ReverseSession | undefined {
    const entry = this.#sessions.get(nodeId);
    return entry?.session.isOpen === true ? entry.view : undefined;
  }

  list(): readonly ReverseSession[] {
    return [...this.#sessions.values()].filter(({ session }) => session.isOpen).map(({ view }) => view);
  }

  onDidChange(listener: (change: ReverseSessionChange) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  add(session: CallSession, establishedMs: number): void {
    const nodeId = session.peer.id;
    const older = this.#sessions.get(nodeId);
    const view: ReverseSession = {
      peer: session.peer,
      establishedMs,
      call: (method, request, options) => this.#successorOf(session).call(method, request, options),
      stream: (method, request, options) => this.#successorOf(session).stream(method, request, options),
    };
    this.#sessions.set(nodeId, { session, view });
    if (older?.session.isExhausted === true) older.session.retire();
    else older?.session.close();
    this.#tell({ nodeId, kind: 'connected' });
  }

  /** Handles a closed session. Only the current session of a node matters. */
  remove(session: CallSession): void {
    const nodeId = session.peer.id;
    if (this.#sessions.get(nodeId)?.session !== session) return;
    this.#sessions.delete(nodeId);
    this.#tell({ nodeId, kind: 'disconnected' });
  }

  /** Callers that still use an exhausted session are redirected to its replacement. */
  #successorOf(session: CallSession): CallSession {
    if (session.isOpen || !session.isExhausted) return session;
    return this.#sessions.get(session.peer.id)?.session ?? session;
  }

  #tell(change: ReverseSessionChange): void {
    for (const listener of this.#listeners) listener(change);
  }
}
