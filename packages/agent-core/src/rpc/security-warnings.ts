import type { AgentConfig } from '@steppe/config';
import type { Logger, Phase, Startable } from '@steppe/runtime';
import type { Reloadable } from '../reload/reloader.js';
import type { LocalMember } from '../lifecycle/local-member.js';

export interface SecurityWarningsDeps {
  /** `undefined` without the server role. */
  readonly membership: Pick<LocalMember, 'localKeys'> | undefined;
  readonly logger: Logger;
}

/** Logs what the configuration leaves unprotected, at the start and after each reload. */
export class SecurityWarnings implements Startable, Reloadable {
  readonly name = 'security-warnings';
  /** After membership, which loads the keyring. */
  readonly phase: Phase = 'work';
  readonly #config: AgentConfig;
  readonly #deps: SecurityWarningsDeps;

  constructor(config: AgentConfig, deps: SecurityWarningsDeps) {
    this.#config = config;
    this.#deps = deps;
  }

  async start(): Promise<void> {
    await this.reload(this.#config);
  }

  async stop(): Promise<void> {
    // Nothing runs.
  }

  async reload(config: AgentConfig): Promise<void> {
    const { membership, logger } = this.#deps;
    if (config.telemetry.requireAcl && !config.acl.enabled) {
      logger.warn('telemetry.require_acl has no effect without ACLs; set acl.enabled');
    }
    if (membership === undefined || config.devMode || membership.localKeys().length > 0) return;
    logger.warn(`${exposure(config)}; set server.encrypt to a key from \`steppe operator gossip keyring generate\``);
  }
}

/** The consequence of running a server without a cluster key. */
function exposure({ tls, insecure }: AgentConfig): string {
  if (tls.rpc) return 'gossip is not authenticated, so anyone who can reach its port can add and remove members';
  const who = insecure
    ? 'anyone who can reach the ports of this server'
    : 'every process on this machine, including tasks,';
  return `agents are not authenticated, so ${who} can act as a server, regardless of ACLs`;
}
