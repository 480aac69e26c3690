import { ADDRESSES_ATTRIBUTE, MAX_NODE_ADDRESSES, PRIVATE_PORTS_ATTRIBUTE } from '@steppe/domain/internal';
import { SystemClock, type Clock } from '@steppe/runtime';
import { Duty } from '@steppe/runtime/internal';
import { reservedName } from '@steppe/values/internal';
import { networkInterfaces } from 'node:os';
import { runProgram } from '../host/run-program.js';
import { readLinks } from '../networks/links.js';
import { filterProblem } from '../networks/private/filter-problem.js';
import { machineAddress } from '../networks/private/machine-address.js';
import type { Fingerprint, Fingerprinter } from './fingerprinter.js';

const INTERVAL_MS = 10_000;

/** Reports whether the node enforces private ports, and the addresses from which it may connect to other nodes. */
export class PrivatePortsFingerprinter implements Fingerprinter {
  readonly name = reservedName('private_ports');
  readonly #clock: Clock;
  /** The interfaces as they were when the addresses were last listed. */
  #seen = '';

  constructor({ clock = new SystemClock() }: { readonly clock?: Clock | undefined }) {
    this.#clock = clock;
  }

  async fingerprint(): Promise<Fingerprint> {
    const [problem = 'true', { attributes }] = await Promise.all([filterProblem(runProgram), this.#listAddresses()]);
    return { attributes: { [PRIVATE_PORTS_ATTRIBUTE]: problem, ...attributes } };
  }

  /**
   * Polls the addresses, because IPv6 and tunnels often appear after the agent's start, and temporary ones change
   * daily.
   */
  follow(found: (fingerprint: Fingerprint) => void, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    const round = async (): Promise<void> => {
      if (JSON.stringify(readAddresses()) !== this.#seen) found(await this.#listAddresses());
    };
    const options = { task: 'list the addresses of the node', intervalMs: INTERVAL_MS, delayMs: INTERVAL_MS, round };
    return new Duty(options, { clock: this.#clock }).runUntil(signal);
  }

  /**
   * Leaves out bridges, whose addresses are the same on many nodes. The servers know the node's main address anyway.
   */
  async #listAddresses(): Promise<Fingerprint> {
    const all = readAddresses();
    this.#seen = JSON.stringify(all);
    const links = await readLinks(runProgram).catch(() => []);
    const bridges = new Set(links.filter(({ kind }) => kind === 'bridge').map(({ name }) => name));
    const addresses = all.filter(({ device }) => !bridges.has(device)).map(({ address }) => address);
    if (addresses.length === 0) return { attributes: {}, removed: [ADDRESSES_ATTRIBUTE] };
    return { attributes: { [ADDRESSES_ATTRIBUTE]: addresses.slice(0, MAX_NODE_ADDRESSES).join() } };
  }
}

const readAddresses = (): readonly { readonly device: string; readonly address: string }[] =>
  Object.entries(networkInterfaces()).flatMap(([device, list = []]) =>
    list.flatMap(({ address }) => (machineAddress(address) === undefined ? [] : { device, address })),
  );
