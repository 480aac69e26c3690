import { errorMessage } from '@steppe/values';
import type { RunProgram } from '../host/run-program.js';
import type { EntryChanges, PortEntry } from './port-entries.js';
import type { RepairLog } from './repair-log.js';

/** A flow in the output of `conntrack -L`: the original destination, and the source of replies. */
// super-linear: a match stays within one line, and conntrack prints short lines of addresses and numbers.
const FLOW = /dst=(\S+) sport=\d+ dport=\d+ .*?src=(\S+)/g;

/**
 * Deletes conntrack entries that changed rules have outdated. NAT is decided once for each entry, and a UDP sender
 * keeps its entry alive for as long as it sends. No method rejects.
 */
export class UdpFlows {
  readonly #run: RunProgram;
  readonly #log: RepairLog;

  constructor({ run, log }: { readonly run: RunProgram; readonly log: RepairLog }) {
    this.#run = run;
    this.#log = log;
  }

  /** @param local - addresses of the node. Flows to the same port of other machines must stay. */
  async follow({ deleted, added }: Omit<EntryChanges, 'refused'>, local: readonly string[]): Promise<void> {
    const isUdp = ({ protocol }: PortEntry): boolean => protocol === 'udp';
    await this.#attempt([
      ...deleted
        .filter(isUdp)
        .map((entry) => () => this.#delete(['--dport', `${entry.hostPort}`, '--reply-src', entry.address])),
      ...added.filter(isUdp).map((entry) => () => this.#redirect(entry, local)),
    ]);
  }

  /** Deletes the flows that these groups began while nothing masqueraded them. */
  async deleteUnmasqueraded(addresses: readonly string[]): Promise<void> {
    await this.#attempt(addresses.map((address) => () => this.#delete(['--src', address, '--reply-dst', address])));
  }

  async #redirect({ hostIp, hostPort, address }: PortEntry, local: readonly string[]): Promise<void> {
    const port = ['--dport', `${hostPort}`];
    const isForwarded = (destination: string): boolean =>
      hostIp === '' ? local.includes(destination) || destination.startsWith('127.') : destination === hostIp;
    const flows = [...(await this.#runConntrack('-L', port)).matchAll(FLOW)];
    const stale = flows.flatMap(([, destination = '', answering]) =>
      isForwarded(destination) && answering !== address ? [destination] : [],
    );
    for (const destination of new Set(stale)) await this.#delete([...port, '--dst', destination]);
  }

  async #delete(filter: readonly string[]): Promise<void> {
    try {
      await this.#runConntrack('-D', filter);
    } catch (error) {
      // The program also fails if nothing matches.
      if (!/\b0 flow entries have been deleted/.test(errorMessage(error))) throw error;
    }
  }

  #runConntrack(command: string, filter: readonly string[]): Promise<string> {
    return this.#run('conntrack', [command, '-f', 'ipv4', '-p', 'udp', ...filter]);
  }

  async #attempt(steps: readonly (() => Promise<void>)[]): Promise<void> {
    if (steps.length === 0) return;
    try {
      for (const step of steps) await step();
      this.#log.problems('conntrack', []);
    } catch (error) {
      const message =
        'failed to delete conntrack entries; UDP senders that used a port before it was forwarded stay unheard';
      const reason = errorMessage(error);
      // Without the arguments, the same failure is the same problem for every port.
      const fields = reason.includes('ENOENT')
        ? { remedy: 'install the program conntrack' }
        : { error: reason.slice(reason.indexOf(': ') + 1).trim() };
      this.#log.problems('conntrack', [{ message, fields }]);
    }
  }
}
