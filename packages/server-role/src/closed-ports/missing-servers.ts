import { hostOf, type AdmissionRequests } from '@steppe/agent-core/internal';
import { CLOSED_PORTS_TAG } from '@steppe/domain/internal';
import type { Membership } from '@steppe/gossip';
import type { Clock } from '@steppe/runtime';
import { DutyService } from '@steppe/runtime/internal';
import { reservedName } from '@steppe/values/internal';
import { readFile } from 'node:fs/promises';
import { serverAddresses } from '../addresses/machine-addresses.js';

interface MissingServersDeps {
  /** The hosts that the configuration tells this server to join. */
  readonly seeds: readonly string[];
  /**
   * The file with the URLs of the last known servers. It is `undefined` if this server has no TLS or keeps no such
   * file.
   */
  readonly urlsFile: string | undefined;
  readonly requests: Pick<AdmissionRequests, 'ask'>;
  readonly membership: Pick<Membership, 'members'>;
  readonly clock: Clock;
}

const PAUSE_MS = { alone: 3_000, joined: 15_000 };

/** Asks the servers that gossip does not reach for admission. Their ports may be closed to this server's address. */
export class MissingServers extends DutyService {
  readonly name = reservedName('missing-servers');
  readonly #deps: MissingServersDeps;

  constructor(deps: MissingServersDeps) {
    super({ task: 'ask missing servers for admission' }, deps);
    this.#deps = deps;
  }

  override async start(): Promise<void> {
    if (this.#deps.urlsFile !== undefined) await super.start();
  }

  protected async round(): Promise<number> {
    const { seeds, urlsFile = '', requests, membership } = this.#deps;
    const members = membership.members();
    for (const { status, address, tags } of members)
      if (status === 'failed' && tags[CLOSED_PORTS_TAG] === '1') void requests.ask(address, portOf(tags['https_addr']));
    const known = new Set(members.flatMap(serverAddresses));
    const isAlone = members.length <= 1;
    const urls = isAlone ? await readFile(urlsFile, 'utf8').catch(() => '') : '';
    const former = [...urls.matchAll(/https:\/\/(\S+)/g)].map(([, address = '']) => address);
    for (const address of former) if (!known.has(hostOf(address))) void requests.ask(address, portOf(address));
    for (const host of seeds) if (!known.has(host)) void requests.ask(host);
    return isAlone && former.length + seeds.length > 0 ? PAUSE_MS.alone : PAUSE_MS.joined;
  }
}

const portOf = (address = ''): number | undefined => Number(/:(\d+)$/.exec(address)?.[1]) || undefined;
