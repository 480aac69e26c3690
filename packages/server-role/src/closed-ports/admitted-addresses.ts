import type { ClosedPorts } from '@steppe/agent-core/internal';
import type { Membership } from '@steppe/gossip';
import type { Clock, Phase, Startable } from '@steppe/runtime';
import { abortable, Duty } from '@steppe/runtime/internal';
import type { StateStore } from '@steppe/state';
import { reservedName } from '@steppe/values/internal';
import { serverAddresses } from '../addresses/machine-addresses.js';
import type { RegionAddresses } from '../addresses/region-addresses.js';

interface AdmittedAddressesDeps {
  /** The hosts that the configuration tells this server to join. */
  readonly seeds: readonly string[];
  readonly ports: Pick<ClosedPorts, 'isEnabled' | 'region' | 'setRegion'>;
  readonly addresses: Pick<RegionAddresses, 'list' | 'onDidChange'>;
  readonly membership: Pick<Membership, 'members' | 'onDidChange'>;
  readonly state: Pick<StateStore, 'catchUp' | 'isLoaded'>;
  readonly clock: Clock;
}

const RETRY = { baseMs: 1_000, maxMs: 10_000 };

/** Keeps the closed ports of a server open to the region's machines, and to the servers of other regions. */
export class AdmittedAddresses implements Startable {
  readonly name = reservedName('admitted-addresses');
  readonly phase: Phase = 'membership';
  readonly #deps: AdmittedAddressesDeps;
  readonly #confirmation: Duty;
  /**
   * The addresses that are admitted until this server has had a quorum. Before that, its state may lack machines that
   * it needs for the quorum.
   */
  #presumed: readonly string[] = [];
  #unlisten: readonly (() => void)[] = [];

  constructor(deps: AdmittedAddressesDeps) {
    this.#deps = deps;
    const round = async (signal: AbortSignal): Promise<void> => {
      await abortable(deps.state.catchUp(), signal);
      if (!deps.state.isLoaded) throw new Error('the state has not been loaded');
      this.#presumed = [];
      await this.#update();
    };
    // The duty gets no logger, because a missing quorum is reported elsewhere.
    this.#confirmation = new Duty({ task: 'confirm the addresses', retry: RETRY, round }, { clock: deps.clock });
  }

  async start(): Promise<void> {
    const { ports, seeds, addresses, membership } = this.#deps;
    if (!ports.isEnabled) return;
    this.#presumed = [...ports.region, ...seeds];
    this.#unlisten = [addresses, membership].map((source) => source.onDidChange(() => void this.#update()));
    await this.#update();
    this.#confirmation.start();
  }

  stop(): Promise<void> {
    for (const unlisten of this.#unlisten) unlisten();
    return this.#confirmation.stop();
  }

  #update(): Promise<void> {
    const { ports, addresses, membership } = this.#deps;
    const members = membership.members().filter(({ status }) => status !== 'left');
    return ports.setRegion([...this.#presumed, ...addresses.list(), ...members.flatMap(serverAddresses)]);
  }
}
