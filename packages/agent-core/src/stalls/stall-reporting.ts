import type { AgentConfig } from '@steppe/config';
import type { ClientRuntime } from '@steppe/client';
import type { StallWatch } from '@steppe/profiling';
import type { RpcIdentity, RpcSecurity } from '@steppe/rpc';
import { programFile, type Clock, type Logger, type Phase, type Startable, type Timer } from '@steppe/runtime';
import { onBeat } from '@steppe/runtime/internal';
import { errorMessage, type Secret } from '@steppe/values';
import { isDeepStrictEqual } from 'node:util';
import { proofOf } from '../client/shutdown-drain.js';
import type { StalledAgents } from '../relay/api-relay.js';
import type { ReporterData } from './stall-report.js';

export interface StallReportingDeps {
  readonly config: AgentConfig;
  readonly watch: Pick<StallWatch, 'reportWith'>;
  readonly self: () => RpcIdentity;
  readonly security: RpcSecurity;
  readonly client: ClientRuntime | undefined;
  /** Lists the other servers. It is `undefined` without the server role. */
  readonly stalled: Pick<StalledAgents, 'otherServers'> | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

const REFRESH_MS = 2_000;

const reveal = (keys: readonly Secret[] = []): readonly string[] => keys.map((key) => key.reveal());

/** Gives the stall watch the agent's current servers and credentials in advance, because a stuck agent cannot be asked. */
export class StallReporting implements Startable {
  readonly name = 'stall reporting';
  readonly phase: Phase = 'listen';
  readonly #deps: StallReportingDeps;
  #given: ReporterData | undefined;
  #ticker: Timer | undefined;
  #unsubscribe: (() => void) | undefined;

  constructor(deps: StallReportingDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    const { config, client, clock, logger } = this.#deps;
    if (config.profiling.stallThresholdMs === 0) return;
    let program: string;
    try {
      program = programFile({ packageName: '@steppe/agent-core', name: 'stall-reporter', from: import.meta.url });
    } catch (error) {
      logger.info('this agent cannot tell the servers when it is stalled', { reason: errorMessage(error) });
      return;
    }
    const refresh = (): void => this.#refresh(program);
    this.#ticker = onBeat(clock, REFRESH_MS, refresh);
    this.#unsubscribe = client?.onDidContact(refresh);
    refresh();
  }

  async stop(): Promise<void> {
    this.#ticker?.cancel();
    this.#unsubscribe?.();
  }

  #refresh(program: string): void {
    const { config, watch, self, security, client, stalled } = this.#deps;
    const data: ReporterData = {
      self: self(),
      // A copy of a machine must not report in the name of the original.
      node: client === undefined || client.heldBack() !== undefined ? null : proofOf(client),
      servers: stalled?.otherServers() ?? client?.servers() ?? [],
      tls: security.tls?.(),
      clusterKeys: reveal(security.clusterKeys?.()),
      clientKeys: reveal(security.clientKeys?.()),
      insecure: security.insecure === true,
      isDebugEnabled: config.enableDebug,
      servesProfiles: config.enableDebug || config.acl.enabled === true,
    };
    if (isDeepStrictEqual(data, this.#given)) return;
    this.#given = data;
    // Buffers are converted first, because a thread would receive them as plain arrays of bytes.
    const tls = data.tls && {
      ...data.tls,
      ca: String(data.tls.ca),
      cert: String(data.tls.cert),
      key: String(data.tls.key),
    };
    watch.reportWith(program, { ...data, tls });
  }
}
