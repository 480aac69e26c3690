import type { HeartbeatReply } from '@steppe/domain';
import type { RpcClient } from '@steppe/rpc';
import type { Logger } from '@steppe/runtime';
import { RpcServerLink } from '../client/rpc-server-link.js';
import type { AgentClock } from './agent-clock.js';

/** Compares the node's clock with the region's on every registration and heartbeat. */
export class TimedServerLink extends RpcServerLink {
  readonly #clock: AgentClock;

  constructor(rpc: RpcClient, clock: AgentClock, logger: Logger) {
    super(rpc, logger);
    this.#clock = clock;
  }

  override register(...args: Parameters<RpcServerLink['register']>): Promise<HeartbeatReply> {
    return this.#clock.compare(() => super.register(...args));
  }

  override updateStatus(...args: Parameters<RpcServerLink['updateStatus']>): Promise<HeartbeatReply> {
    return this.#clock.compare(() => super.updateStatus(...args));
  }
}
