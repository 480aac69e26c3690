import { HEALTHY, type HealthCheck, type HealthResult } from '@steppe/agent-core';
import { steppeVersionIn, versionRefusal } from '@steppe/domain/internal';
import { parseServerMember, type Membership, type ServerMember } from '@steppe/gossip';
import type { RpcServerOptions } from '@steppe/rpc';
import type { Logger, Phase, Startable } from '@steppe/runtime';
import type { Leadership } from '@steppe/state';
import { SteppeError } from '@steppe/values';
import { reservedName } from '@steppe/values/internal';

interface OutdatedServersDeps {
  readonly region: string;
  readonly membership: Pick<Membership, 'members' | 'onDidChange'>;
  readonly leadership: Pick<Leadership, 'isLeader' | 'leader'>;
  readonly logger: Logger;
}

/**
 * Refuses servers whose version in gossip is too old. The leader answers none of their calls, and a server reports
 * itself as unhealthy while one of them leads. They stay in gossip and in etcd, so that the region keeps its quorum. An
 * old leader is still called, so that the heartbeats of nodes arrive.
 */
export class OutdatedServers implements Startable, HealthCheck {
  readonly name = reservedName('server-versions');
  readonly phase: Phase = 'work';
  readonly role = 'server';
  readonly #deps: OutdatedServersDeps;
  #outdated: readonly { readonly server: ServerMember; readonly refusal: string }[] = [];
  #unlisten: (() => void) | undefined;

  constructor(deps: OutdatedServersDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    this.#unlisten = this.#deps.membership.onDidChange(() => this.#update());
    this.#update();
  }

  async stop(): Promise<void> {
    this.#unlisten?.();
  }

  check(): HealthResult {
    const message = this.#refusalOf(({ peerAddress }) => peerAddress === this.#deps.leadership.leader()?.rpcAddress);
    return message === undefined ? HEALTHY : { ok: false, message, code: 'PEER_TOO_OLD' };
  }

  readonly admitCall: NonNullable<RpcServerOptions['admit']> = ({ peer }) => {
    if (this.#outdated.length === 0 || peer.role !== 'server' || !this.#deps.leadership.isLeader) return undefined;
    const refusal = this.#refusalOf(({ id }) => id === peer.id);
    return refusal === undefined ? undefined : Promise.reject(new SteppeError({ code: 'PEER_TOO_OLD' }, refusal));
  };

  #refusalOf(matches: (server: ServerMember) => boolean): string | undefined {
    return this.#outdated.find(({ server }) => server.region === this.#deps.region && matches(server))?.refusal;
  }

  #update(): void {
    const { membership, logger } = this.#deps;
    const logged = new Set(this.#outdated.map(({ refusal }) => refusal));
    this.#outdated = membership.members().flatMap((member) => {
      const refusal = versionRefusal(`The server ${member.name}`, steppeVersionIn(member.tags['build']));
      const server = refusal === undefined || member.status !== 'alive' ? undefined : parseServerMember(member);
      return server === undefined || refusal === undefined ? [] : { server, refusal };
    });
    for (const { refusal } of this.#outdated)
      if (!logged.has(refusal)) logger.error('a server is too old', { error: refusal });
  }
}
