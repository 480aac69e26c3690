import type { Clock, Logger } from '@steppe/runtime';
import type { EngineFault } from '@steppe/state';
import type { EtcdMembership } from '@steppe/state/internal';
import { SteppeError } from '@steppe/values';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { MemberReport, Peer } from '../member/bootstrap.js';
import { DAMAGED_DIR, DATA_DIR, type MemberStateFile } from '../member/member-state-file.js';
import { isSameMinor } from '../versions/upgrade-rules.js';
import { EtcdCrashes, ROLLED_BACK } from './etcd-crashes.js';
import { findLostLog } from './lost-log.js';

interface MemberRepairDeps {
  readonly stateFile: MemberStateFile;
  readonly membership: Pick<EtcdMembership, 'isInQuorum'>;
  readonly addressOf: (serverId: string) => string;
  /** Stops etcd. */
  readonly halt: () => Promise<void>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Replaces a member whose data is corrupt. The server stops its etcd, and asks for a new member as an empty server does.
 * Its files stay as they are until the others have committed that change, which proves that they have a quorum.
 */
export class MemberRepair {
  readonly crashes: EtcdCrashes;
  readonly #folder: string;
  readonly #deps: MemberRepairDeps;
  #replaces: string | undefined;
  #hasWholeLog = false;
  /** Whether this server started as the only member, and has met no server that wanted to join. */
  #isSole: boolean;
  /** The servers that its disk knew at the start. */
  readonly #seenIds: ReadonlySet<string>;
  #hasCopy: boolean;

  constructor(folder: string, deps: MemberRepairDeps) {
    this.#folder = folder;
    this.#deps = deps;
    this.#hasCopy = existsSync(join(folder, DAMAGED_DIR));
    const { record } = deps.stateFile;
    this.#isSole = record?.hasWorked === true && Object.keys(record.servers).length === 0;
    this.#seenIds = new Set(record?.seen?.map(({ id }) => id));
    this.crashes = new EtcdCrashes(deps.clock);
  }

  /** Whether the server has given up its member, and waits for a new one. */
  get isReplacing(): boolean {
    return this.#replaces !== undefined;
  }

  get warning(): EngineFault | undefined {
    if (!this.#hasCopy) return undefined;
    const message = `the etcd data of this server was damaged, and has been replaced: check its disk, and delete server/etcd/${DAMAGED_DIR} in its data_dir`;
    return { code: 'ETCD_DATA_REPLACED', message, isWritable: true };
  }

  /** Checks what must be whole before etcd starts. @throws ETCD_DATA_DAMAGED, ETCD_MEMBER_FAILING */
  async checkFiles(others: readonly Peer[]): Promise<void> {
    const { stateFile } = this.#deps;
    this.#hasCopy &&= existsSync(join(this.#folder, DAMAGED_DIR));
    if (this.#replaces !== undefined) return;
    if (stateFile.damage !== undefined) stateFile.read();
    if (stateFile.damage !== undefined) await this.#giveUp(stateFile.damage, others);
    const { record } = stateFile;
    if (this.#hasWholeLog || record?.hasWorked !== true) return;
    const directory = join(this.#folder, DATA_DIR, 'member');
    // This is how an operator empties the only server.
    const isEmptied = this.#isSole && !existsSync(directory);
    const damage = isEmptied ? undefined : await findLostLog(directory);
    if (damage !== undefined) await this.#giveUp(damage, others);
    this.#hasWholeLog = true;
  }

  /** Checks a member that does not answer. @throws as {@link checkFiles} */
  async checkCrashes(version: string, others: readonly Peer[]): Promise<void> {
    const { damage } = this.crashes;
    // Another version of etcd may fail on sound data.
    const last = this.#deps.stateFile.record?.etcd?.last ?? version;
    if (damage !== undefined && isSameMinor(version, last)) await this.#giveUp(damage, others);
  }

  noteReport({ cluster }: MemberReport): void {
    if (cluster === undefined) this.#isSole = false;
  }

  /**
   * A disk from the time when this was the only server has a quorum of its own, and etcd may never notice the fork.
   * Members that this server has not admitted prove it. It takes two, so that never both sides give up.
   * @throws as {@link checkFiles}
   */
  async checkSplit(others: readonly Peer[]): Promise<void> {
    const strangers = others.filter(({ id }) => !this.#seenIds.has(id));
    if (this.#isSole && (await this.#countInQuorum(strangers)) >= 2) await this.#giveUp(ROLLED_BACK, others);
  }

  /** The servers whose cluster this one may join. @throws ETCD_DATA_DAMAGED, so that it never founds a new one */
  async requireSources(others: readonly Peer[]): Promise<readonly Peer[]> {
    if (this.#replaces === undefined) return others;
    await this.#requireQuorum(this.#replaces, others);
    return this.#working(others);
  }

  /** Called when the cluster has a new member for this server. */
  async makeRoom(): Promise<void> {
    const { stateFile, halt, logger } = this.#deps;
    await halt();
    if (stateFile.setAside()) {
      this.#hasCopy = true;
      logger.warn('moved damaged etcd data aside, and copying that of the other servers', {
        kept_in: join(this.#folder, DAMAGED_DIR),
      });
    }
    this.crashes.forget();
    this.#isSole = false;
    this.#hasWholeLog = false;
    this.#replaces = undefined;
  }

  async #giveUp(damage: string, others: readonly Peer[]): Promise<never> {
    await this.#requireQuorum(damage, others);
    await this.#deps.halt();
    this.#replaces = damage;
    this.#deps.logger.error('the etcd data of this server is damaged, so it asks for a new member', { damage });
    throw new SteppeError({ code: 'ETCD_MEMBER_FAILING' }, `the etcd data of this server is damaged: ${damage}`);
  }

  async #requireQuorum(damage: string, others: readonly Peer[]): Promise<void> {
    if ((await this.#countInQuorum(others)) > 0) return;
    throw new SteppeError(
      { code: 'ETCD_DATA_DAMAGED' },
      `the etcd data of this server is damaged: ${damage}; it is left as it is, because there is no quorum of other servers to copy from`,
    );
  }

  async #countInQuorum(others: readonly Peer[]): Promise<number> {
    const { membership, addressOf, stateFile } = this.#deps;
    const own = stateFile.record?.cluster;
    const proofs = await Promise.all(
      // Tunnels do not reach a cluster that this server has yet to join, so the new member is the only proof then.
      this.#working(others).map(
        async ({ id, report }) => report?.cluster?.epoch !== own?.epoch || membership.isInQuorum(addressOf(id)),
      ),
    );
    return proofs.filter(Boolean).length;
  }

  #working(others: readonly Peer[]): readonly Peer[] {
    const own = this.#deps.stateFile.record?.cluster;
    return others.filter(({ report }) => {
      const theirs = report?.cluster;
      return theirs?.isWorking === true && (own === undefined || (theirs.id === own.id && theirs.epoch >= own.epoch));
    });
  }
}
