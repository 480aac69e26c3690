import type { Phase, Startable } from '@steppe/runtime';
import { replaceFileSync } from '@steppe/runtime/internal';
import type { StateStore } from '@steppe/state';
import { reservedName } from '@steppe/values/internal';
import { existsSync } from 'node:fs';
import type { RemovedServers } from '../membership/removed-servers.js';
import type { IdentityHold } from './identity-hold.js';

const REASON =
  'this server was removed from its region, and is held back: run `steppe leave -force -delete-data`, and add the machine again';

interface RemovalCheckOptions {
  readonly serverId: string;
  /** The file that marks the data directory of a removed server. It is `undefined` without a data directory. */
  readonly file: string | undefined;
}

interface RemovalCheckDeps {
  readonly state: Pick<StateStore, 'snapshot' | 'onDidCommit'>;
  readonly removed: RemovedServers;
  readonly hold: IdentityHold;
  /** Ends the agent. */
  readonly onFatal: (error: Error) => void;
}

/**
 * Holds back a server that returns after its removal. It could otherwise become the leader through the etcd members of
 * the other servers.
 */
export class RemovalCheck implements Startable {
  readonly name = reservedName('removal-check');
  readonly phase: Phase = 'storage';
  readonly #options: RemovalCheckOptions;
  readonly #deps: RemovalCheckDeps;
  #unlisten: (() => void) | undefined;

  constructor(options: RemovalCheckOptions, deps: RemovalCheckDeps) {
    this.#options = options;
    this.#deps = deps;
    // The check runs in the constructor, so that the hold applies before any service starts.
    if (options.file !== undefined && existsSync(options.file)) deps.hold.holdPermanently(REASON);
  }

  async start(): Promise<void> {
    const { state, removed } = this.#deps;
    removed.follow(state);
    this.#unlisten = state.onDidCommit(() => this.#check());
    this.#check();
  }

  async stop(): Promise<void> {
    this.#unlisten?.();
  }

  #check(): void {
    const { serverId, file } = this.#options;
    const { removed, hold, onFatal } = this.#deps;
    if (hold.isFinal || !removed.has(serverId)) return;
    hold.holdPermanently(REASON);
    try {
      if (file !== undefined) replaceFileSync(file, '');
    } catch {
      // The error can be ignored, because without the file, the next start detects the removal here again.
    }
    // The agent exits, because gossip and elections cannot be suspended once they run.
    onFatal(new Error(REASON));
  }
}
