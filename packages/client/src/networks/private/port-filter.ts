import type { Clock, Logger } from '@steppe/runtime';
import { Duty, SerialQueue } from '@steppe/runtime/internal';
import { defaultRouteDevice } from '../../fingerprint/network-fingerprinter.js';
import { runProgram, type RunProgram } from '../../host/run-program.js';
import { readText } from '../../host/text-reader.js';
import { readLinks } from '../links.js';
import { runNftScript } from '../nft-script.js';
import {
  changes,
  definition,
  deletion,
  elementsOf,
  isIntact,
  type Elements,
  type FilteredPorts,
  type Refusal,
} from './filter-table.js';
import { findSshPorts } from './ssh-ports.js';

interface PortFilterOptions {
  /** Name of the table, which only this object may use. */
  readonly table: string;
  readonly refusal: Refusal;
}

interface PortFilterDeps {
  readonly run?: RunProgram;
  readonly clock: Clock;
  readonly logger: Logger;
}

const INTERVAL_MS = 10_000;
/** The ports of SSH are cached for this long, because the search for sshd reads the descriptors of all processes. */
const SSH_INTERVAL_MS = 60_000;

/**
 * Keeps one nftables table, which refuses new connections to some ports unless they come from certain addresses, or
 * from the machine's own processes and containers. It never covers a port of SSH.
 */
export class PortFilter {
  readonly #options: PortFilterOptions;
  readonly #deps: PortFilterDeps;
  readonly #run: RunProgram;
  readonly #queue = new SerialQueue();
  readonly #repairs: Duty;
  #wanted: FilteredPorts | undefined;
  /** The content of the table, or `undefined` while it is unknown. */
  #written: Elements | undefined;
  #ssh: { readonly ports: Promise<ReadonlySet<number>>; readonly untilMs: number } | undefined;

  constructor(options: PortFilterOptions, deps: PortFilterDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#run = deps.run ?? runProgram;
    const round = (): Promise<void> => this.#queue.run(() => this.#repair());
    const task = `keep the firewall table ${options.table}`;
    this.#repairs = new Duty({ task, intervalMs: INTERVAL_MS, delayMs: INTERVAL_MS, round }, deps);
  }

  /**
   * Resolves when the rules are in force, or rejects with the message of nft. In both cases, periodic repairs begin.
   */
  apply(ports: FilteredPorts): Promise<void> {
    if (this.#wanted === undefined) this.#repairs.start();
    this.#wanted = { ...ports, admitted: [...ports.admitted] };
    return this.#queue.run(() => this.#write());
  }

  /** Ends the repairs, and leaves the table in force. */
  async stop(): Promise<void> {
    await Promise.all([this.#queue.waitUntilDrained(), this.#repairs.stop()]);
    this.#wanted = undefined;
  }

  /** Deletes the table, if there is one. Rejects with the message of nft. */
  remove(): Promise<void> {
    this.#wanted = undefined;
    void this.#repairs.stop();
    return this.#queue.run(async () => {
      this.#written = undefined;
      await runNftScript(this.#run, deletion(this.#options.table));
    });
  }

  /** The ports of SSH, which this table always leaves open. */
  sshPorts(): Promise<ReadonlySet<number>> {
    const nowMs = this.#deps.clock.monotonic();
    if (this.#ssh === undefined || nowMs >= this.#ssh.untilMs)
      this.#ssh = { ports: findSshPorts(this.#run), untilMs: nowMs + SSH_INTERVAL_MS };
    return this.#ssh.ports;
  }

  async #repair(): Promise<void> {
    const { table, refusal } = this.#options;
    if (this.#written !== undefined) {
      const listing = await this.#run('nft', ['-j', 'list', 'table', 'inet', table]).catch(() => '{}');
      if (!isIntact(listing, refusal, this.#written)) {
        this.#deps.logger.info('restoring a firewall table that another program has changed', { table });
        this.#written = undefined;
      }
    }
    await this.#write();
  }

  async #write(): Promise<void> {
    const { table, refusal } = this.#options;
    const wanted = this.#wanted;
    if (wanted === undefined) return;
    const [ssh, uplinks] = await Promise.all([this.sshPorts(), findUplinks(this.#run)]);
    const elements = elementsOf({ ...wanted, tcp: wanted.tcp.filter((port) => !ssh.has(port)) }, uplinks);
    const before = this.#written;
    const replace = (): Promise<void> => runNftScript(this.#run, definition(table, refusal, elements));
    this.#written = undefined;
    // An incremental update fails if somebody has deleted the table, which is then replaced as a whole.
    await (before === undefined ? replace() : runNftScript(this.#run, changes(table, before, elements)).catch(replace));
    this.#written = elements;
  }
}

/**
 * Finds the bridges through which other machines arrive: one with the default route, or with a port that is no veth.
 */
async function findUplinks(run: RunProgram): Promise<readonly number[]> {
  const links = await readLinks(run);
  const routed = defaultRouteDevice(await readText('/proc/net/route').catch(() => ''));
  const outer = new Set([routed, ...links.filter(({ kind }) => kind !== 'veth').map(({ master }) => master)]);
  return links.filter(({ kind, name }) => kind === 'bridge' && outer.has(name)).map(({ index }) => index);
}
