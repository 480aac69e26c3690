import { machineAddress, type PortFilter } from '@steppe/client/internal';
import type { AgentConfig } from '@steppe/config';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { CLOSED_PORTS_FILE, closedPortsTable } from '@steppe/domain/internal';
import type { Clock, Logger, Phase } from '@steppe/runtime';
import { CoalescingRunner, DutyService, replaceFile } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { LRUCache, reservedName } from '@steppe/values/internal';
import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import * as v from 'valibot';

type Filter = Pick<PortFilter, 'apply' | 'stop' | 'remove'>;

interface ClosedPortsDeps {
  readonly config: AgentConfig;
  readonly filterOf: (table: string) => Filter;
  readonly clock: Clock;
  readonly logger: Logger;
}

const STORED = v.object({
  table: v.pipe(v.string(), v.regex(/^steppe-agent-\d+$/)),
  admitted: v.array(v.string()),
});

/**
 * How long an address stays admitted after its proof. This is long enough to register or to join the gossip pool. Open
 * connections outlast it, and an agent can ask again.
 */
const ADMISSION_TTL_MS = 600_000;
const MAX_ADMISSIONS = 4_096;
const INTERVAL_MS = 10_000;
const NOT_CLOSED = 'the agent cannot enforce close_ports';
const NEEDS_NFT =
  'it needs the program nft, and root or CAP_NET_ADMIN, which `steppe start` gives to the unit of a server';

/**
 * Enforces `close_ports`: the HTTP port of a client, and the other ports of a server, admit only the region's machines.
 * The rules stay in force while the agent is stopped, because its etcd member may run on.
 */
export class ClosedPorts extends DutyService {
  readonly name = reservedName('closed-ports');
  override readonly phase: Phase = 'storage';
  readonly #deps: ClosedPortsDeps;
  readonly #table: string;
  readonly #file: string | undefined;
  /** The addresses that have proved that they belong to the region, each with the time at which its admission ends. */
  readonly #admissions = new LRUCache<string, number>({ max: MAX_ADMISSIONS });
  readonly #updates = new CoalescingRunner(() => this.#update());
  #filter: Filter | undefined;
  #region: ReadonlySet<string> = new Set();
  #saved = '';
  #isInForce = false;

  constructor(deps: ClosedPortsDeps) {
    super({ task: 'close the ports of the agent', intervalMs: INTERVAL_MS, delayMs: INTERVAL_MS }, deps);
    const { ports, dataDir } = deps.config;
    this.#deps = deps;
    this.#table = closedPortsTable(ports.http);
    this.#file = dataDir === '' ? undefined : join(dataDir, CLOSED_PORTS_FILE);
  }

  /** Whether the agent tries to keep its ports closed. */
  get isEnabled(): boolean {
    return this.#filter !== undefined;
  }

  get isInForce(): boolean {
    return this.#isInForce;
  }

  /** The addresses of the region's machines. Until the first update, they are those of the agent's previous run. */
  get region(): ReadonlySet<string> {
    return this.#region;
  }

  /**
   * Restores the rules of the previous run, or removes them if they are no longer wanted. Call it before any listener
   * opens.
   * @returns a promise only if there is work to do, so that other agents start without a delay
   */
  restore(): Promise<void> | undefined {
    const isUsed = this.#deps.config.closePorts || (this.#file !== undefined && existsSync(this.#file));
    return isUsed ? this.#restore() : undefined;
  }

  async #restore(): Promise<void> {
    const { config, filterOf, logger } = this.#deps;
    const text = this.#file === undefined ? '' : await readFile(this.#file, 'utf8').catch(() => '');
    const stored = tryDecodeJson(STORED, text);
    const obstacle = config.closePorts ? obstacleIn(config) : undefined;
    const isWanted = config.closePorts && obstacle === undefined;
    if (stored !== undefined && (!isWanted || stored.table !== this.#table)) await this.#remove(stored.table);
    if (obstacle !== undefined) {
      logger.error(`${NOT_CLOSED}: ${obstacle}`);
      logger.faults?.set(NOT_CLOSED, `${NOT_CLOSED}: ${obstacle}`);
    }
    if (!isWanted) return;
    this.#filter = filterOf(this.#table);
    await this.setRegion(stored?.admitted ?? []);
  }

  override async start(): Promise<void> {
    if (this.isEnabled) await super.start();
  }

  override async stop(): Promise<void> {
    const filter = this.#filter;
    this.#filter = undefined;
    await Promise.all([super.stop(), this.#updates.settled()]);
    // If there is no file, the table is removed, because no later agent would know that it exists.
    await (this.#file === undefined && this.#isInForce ? filter?.remove() : filter?.stop());
  }

  /** Replaces the addresses of the region. Resolves when the change is in force, or has failed. */
  setRegion(addresses: Iterable<string>): Promise<void> {
    this.#region = new Set([...addresses].flatMap((address) => machineAddress(address) ?? []));
    return this.#updates.request();
  }

  /** Admits the address of a caller that has proved to belong to the region, for a limited time. Never rejects. */
  async admit(remoteAddress: string): Promise<void> {
    const address = machineAddress(remoteAddress);
    if (!this.isEnabled || address === undefined) return;
    const isNew = !this.#admits(address);
    this.#admissions.set(address, this.#deps.clock.monotonic() + ADMISSION_TTL_MS);
    if (isNew) this.#deps.logger.info('admitted a machine of the region to the closed ports', { address });
    await (isNew ? this.#updates.request() : this.#updates.settled());
  }

  /** Whether the closed ports would refuse a caller. */
  isOutsider(remoteAddress: string): boolean {
    const address = this.isEnabled ? machineAddress(remoteAddress) : undefined;
    return address !== undefined && !this.#admits(address);
  }

  protected async round(): Promise<void> {
    const nowMs = this.#deps.clock.monotonic();
    const expired = [...this.#admissions.entries()].filter(([, untilMs]) => untilMs <= nowMs);
    for (const [address] of expired) this.#admissions.delete(address);
    if (expired.length > 0 || !this.#isInForce) await this.#updates.request();
  }

  #admits(address: string): boolean {
    return this.#region.has(address) || this.#admissions.has(address);
  }

  async #update(): Promise<void> {
    const { config, logger } = this.#deps;
    if (this.#filter === undefined) return;
    const hasFailedBefore = !this.#isInForce && this.#saved !== '';
    try {
      await this.#filter.apply({ ...portsOf(config), admitted: [...this.#region, ...this.#admissions.keys()] });
      this.#isInForce = true;
    } catch (error) {
      this.#isInForce = false;
      logger[hasFailedBefore ? 'debug' : 'error'](`${NOT_CLOSED}: ${NEEDS_NFT}`, { error: errorMessage(error) });
    }
    logger.faults?.set(NOT_CLOSED, this.#isInForce ? undefined : `${NOT_CLOSED}: ${NEEDS_NFT}`);
    await this.#save();
  }

  async #save(): Promise<void> {
    const text = JSON.stringify({ table: this.#table, admitted: [...this.#region].toSorted() });
    if (text === this.#saved) return;
    this.#saved = text;
    if (this.#file === undefined) return;
    await replaceFile(this.#file, text).catch((error: unknown) =>
      this.#deps.logger.warn('failed to save the addresses that the closed ports admit', {
        error: errorMessage(error),
      }),
    );
  }

  async #remove(table: string): Promise<void> {
    const { filterOf, logger } = this.#deps;
    try {
      await filterOf(table).remove();
      await rm(this.#file ?? '', { force: true });
    } catch (error) {
      const remedy = `as root, run \`nft delete table inet ${table}\`, and delete ${this.#file}`;
      logger.warn('failed to open the ports that an earlier run has closed', { error: errorMessage(error), remedy });
    }
  }
}

/** The ports to close. The API of a server stays open, because workstations and joining machines need it. */
function portsOf({ server, ports }: AgentConfig): { readonly tcp: number[]; readonly udp: number[] } {
  if (!server.enabled) return { tcp: [ports.http], udp: [] };
  const { addresses, peerPort } = server.state.etcd;
  return { tcp: [ports.rpc, ports.serf, ...(addresses.length === 0 ? [peerPort] : [])], udp: [ports.serf] };
}

function obstacleIn({ server, ports, tls }: AgentConfig): string | undefined {
  if ((server.enabled ? [ports.rpc, ports.serf] : [ports.http]).includes(0)) return 'it needs fixed ports';
  return server.enabled && !(tls.http && tls.rpc)
    ? 'a server needs tls.http and tls.rpc, with which new machines ask to be admitted'
    : undefined;
}
