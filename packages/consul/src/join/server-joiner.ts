import type { ConsulSettings } from '@steppe/config/internal';
import type { Member } from '@steppe/domain';
import type { Membership } from '@steppe/gossip';
import { Backoff, type Clock, type Logger, type Random } from '@steppe/runtime';
import { WakeableSleep } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { joinHostPort } from '@steppe/values/internal';
import { ConsulClient } from '../client/consul-client.js';
import { Notices } from '../notices.js';
import { ServerCatalog } from './server-catalog.js';

interface ServerJoinerOptions {
  readonly settings: ConsulSettings;
  readonly region: string;
  /** 0 for a server that joins an existing region. */
  readonly bootstrapExpect: number;
}

interface ServerJoinerDeps {
  readonly membership: Pick<Membership, 'join' | 'members' | 'onDidChange'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Default: a client for the configured address. */
  readonly client?: Pick<ConsulClient, 'read' | 'closeAfter'>;
}

const RETRY = { baseMs: 1_000, maxMs: 10_000 };

/**
 * Joins the servers that Consul lists, of any region, while this server's region lacks some: `consul.server_auto_join`.
 * The pool decides whom it accepts, by its keys and its guard.
 */
export class ServerJoiner {
  readonly #options: ServerJoinerOptions;
  readonly #deps: ServerJoinerDeps;
  readonly #client: NonNullable<ServerJoinerDeps['client']>;
  readonly #notices: Notices;
  readonly #catalog: ServerCatalog;
  readonly #pause: WakeableSleep;
  readonly #stopped = new AbortController();

  constructor(options: ServerJoinerOptions, deps: ServerJoinerDeps) {
    const { region, settings } = options;
    this.#options = options;
    this.#deps = deps;
    this.#client = deps.client ?? new ConsulClient(settings, deps);
    this.#notices = new Notices(deps.logger);
    this.#catalog = new ServerCatalog(
      { service: settings.serverServiceName, tag: 'serf', region, hasOtherRegions: true },
      { client: this.#client, notices: this.#notices },
    );
    this.#pause = new WakeableSleep(deps);
  }

  start(): void {
    void this.#run();
  }

  async stop(): Promise<void> {
    this.#stopped.abort(new Error('the agent is stopping'));
    this.#pause.wake();
    await this.#client.closeAfter(Promise.resolve());
  }

  async #run(): Promise<void> {
    const { membership, random } = this.#deps;
    const backoff = new Backoff(RETRY, random);
    while (!this.#stopped.signal.aborted) {
      if (this.#lacksServers()) {
        await this.#search();
        await this.#pause.wait(backoff.next());
      } else {
        backoff.reset();
        const unlisten = membership.onDidChange(() => this.#pause.wake());
        await this.#pause.wait();
        unlisten();
      }
    }
  }

  #lacksServers(): boolean {
    const { bootstrapExpect, region } = this.#options;
    const servers = this.#alive().filter((member) => member.tags['region'] === region && isSteppe(member));
    return servers.length < Math.max(bootstrapExpect, 2);
  }

  async #search(): Promise<void> {
    const { signal } = this.#stopped;
    this.#notices.beginAttempt();
    for await (const addresses of this.#catalog.search({ signal })) {
      if (signal.aborted) return;
      // A member that has left or failed may have been replaced by a server that knows nobody.
      const known = new Set(this.#alive().map(addressOf));
      await Promise.all(addresses.filter((address) => !known.has(address)).map((address) => this.#join(address)));
      for (const member of this.#alive()) {
        if (isSteppe(member) || !addresses.includes(addressOf(member))) continue;
        const fields = { member: member.name, fix: 'give Steppe its own gossip key and consul.server_service_name' };
        this.#notices.log(
          'warn',
          'a server in Consul does not run Steppe, and cannot be part of its region',
          fields,
          member.name,
        );
      }
    }
  }

  async #join(address: string): Promise<void> {
    const { signal } = this.#stopped;
    const { joined, errors } = await this.#deps.membership
      .join([address], { signal })
      .catch((error: unknown) => ({ joined: 0, errors: [errorMessage(error)] }));
    if (signal.aborted) return;
    if (joined > 0) this.#notices.log('info', 'joined a server that Consul lists', { address }, address);
    else this.#notices.log('warn', 'failed to join a server that Consul lists', { error: errors.join('; ') }, address);
  }

  #alive(): readonly Member[] {
    return this.#deps.membership.members().filter(({ status }) => status === 'alive');
  }
}

/** The build metadata of a server's version names the program. */
const isSteppe = ({ tags }: Member): boolean => /\+steppe\b/.test(tags['build'] ?? '');

const addressOf = ({ address, port }: Member): string => joinHostPort(address, port);
