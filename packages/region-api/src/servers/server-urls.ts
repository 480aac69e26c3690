import type { AgentConfig } from '@steppe/config';
import type { Member } from '@steppe/domain';
import { outerEndpoint } from '@steppe/domain/internal';
import type { Membership } from '@steppe/gossip';
import type { Logger, Startable } from '@steppe/runtime';
import { replaceFileSync } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { join } from 'node:path';

interface ServerUrlsDeps {
  readonly config: Pick<AgentConfig, 'region' | 'dataDir'>;
  readonly membership: Pick<Membership, 'members' | 'onDidChange'>;
  readonly logger: Logger;
}

interface Lists {
  readonly members: readonly Member[];
  readonly text: string;
  readonly outerText: string;
}

/**
 * Lists the HTTPS addresses of the region's servers for saved connections. It also keeps them in the data directory, where
 * the command line finds them when this agent is down.
 */
export class ServerUrls implements Startable {
  readonly name = 'server URLs';
  readonly phase = 'work';
  readonly #deps: ServerUrlsDeps;
  #saved = '';
  #known: Lists | undefined;
  #unsubscribe: (() => void) | undefined;

  constructor(deps: ServerUrlsDeps) {
    this.#deps = deps;
  }

  start(): Promise<void> {
    this.#unsubscribe = this.#deps.membership.onDidChange(() => this.#save());
    this.#save();
    return Promise.resolve();
  }

  stop(): Promise<void> {
    this.#unsubscribe?.();
    return Promise.resolve();
  }

  /** Separated by spaces. Failed servers are included, because they may return. */
  text(): string {
    return this.#lists().text;
  }

  /** Lists `INNER=OUTER` for each server that has two addresses, separated by spaces. */
  outerText(): string {
    return this.#lists().outerText;
  }

  #lists(): Lists {
    const { membership, config } = this.#deps;
    const members = membership.members();
    if (this.#known?.members === members) return this.#known;
    const servers = members
      .filter(({ status, tags }) => status !== 'left' && tags['region'] === config.region)
      .map(({ tags }) => ({ tags, address: tags['https_addr'] ?? '' }))
      .filter(({ address }) => /^[\w.:[\]-]+$/.test(address));
    const pairs = servers.flatMap(({ tags, address }) => {
      const outer = outerEndpoint(address, tags);
      return outer === undefined ? [] : `https://${address}=https://${outer}`;
    });
    const [text = '', outerText = ''] = [servers.map(({ address }) => `https://${address}`), pairs].map((list) =>
      [...new Set(list)].toSorted().join(' '),
    );
    this.#known = { members, text, outerText };
    return this.#known;
  }

  #save(): void {
    const { membership, config, logger } = this.#deps;
    const text = this.text();
    // After a restart, a server knows only itself until it has joined the others.
    if (config.dataDir === '' || text === this.#saved || membership.members().length === 1) return;
    try {
      replaceFileSync(join(config.dataDir, 'server-urls'), `${text}\n`, { mode: 0o644 });
      this.#saved = text;
    } catch (error) {
      logger.warn('failed to save the addresses of the servers', { error: errorMessage(error) });
    }
  }
}
