import type { Clock, Logger, Metrics } from '@steppe/runtime';
import {
  DEFRAGMENT,
  MEMBER_ADD,
  MEMBER_LIST,
  MEMBER_PROMOTE,
  MEMBER_REMOVE,
  MOVE_LEADER,
  STATUS,
} from './etcd-calls.js';
import type { EtcdClientOptions } from './etcd-client.js';
import { EtcdClient, grpcCodeOf } from './etcd-client.js';
import { GrpcStatus } from './grpc/grpc-error.js';
import type { MemberInfo } from './wire/cluster-messages.js';

export type EtcdMember = Readonly<MemberInfo>;

/** Status of a member, as it reports it. */
export interface EtcdMemberStatus {
  /** Id of the member that leads; 0 if this one knows of none. */
  readonly leader: bigint;
  /** Index of the newest entry in its log. */
  readonly raftIndex: number;
  /** Size of its file in bytes, which never shrinks by itself. */
  readonly dbSize: number;
  /** Bytes of the file that are in use. */
  readonly dbSizeInUse: number;
  /** Its release, such as `3.5.16`. */
  readonly version?: string;
}

/** Longest time for a defragmentation, in milliseconds. */
const DEFRAGMENT_MS = 300_000;
/** Another attempt could come too late, and each refusal is logged. */
const ONCE = { maxAttempts: 1 };

/** The members of an etcd cluster, and changes to them. @throws as `EtcdClient` */
export class EtcdMembership {
  readonly #client: EtcdClient;

  constructor(
    options: EtcdClientOptions,
    deps: { readonly clock: Clock; readonly logger: Logger; readonly metrics: Metrics },
  ) {
    this.#client = new EtcdClient(options, deps);
  }

  async list(): Promise<readonly EtcdMember[]> {
    return (await this.#client.ask(MEMBER_LIST, {})).members;
  }

  /**
   * Adds a member that copies the data and does not count for the majority. etcd refuses this within five seconds after
   * another change, or while a member is down.
   * @param peerUrl - where it will be reached
   */
  async addLearner(peerUrl: string): Promise<void> {
    await this.#client.ask(MEMBER_ADD, { peerUrls: [peerUrl], isLearner: true }, ONCE);
  }

  /** Makes a learner a full member. @returns false if it has not copied enough of the data yet */
  async promote(id: bigint): Promise<boolean> {
    try {
      await this.#client.ask(MEMBER_PROMOTE, { id }, ONCE);
      return true;
    } catch (error) {
      if (grpcCodeOf(error) === GrpcStatus.failedPrecondition) return false;
      throw error;
    }
  }

  async remove(id: bigint): Promise<void> {
    await this.#client.ask(MEMBER_REMOVE, { id }, ONCE);
  }

  /** Makes another member lead. @param address - of the member that leads now */
  async moveLeader(address: string, to: bigint): Promise<void> {
    await this.#client.askAt(address, MOVE_LEADER, { targetId: to });
  }

  /** Asks one member. @throws an `Error` if it does not answer */
  async status(address: string): Promise<EtcdMemberStatus> {
    const { leader, raftIndex, dbSize, dbSizeInUse, version } = await this.#client.askAt(address, STATUS, {});
    return { leader, raftIndex, dbSize, dbSizeInUse, version };
  }

  /** Lets one member rewrite its file without the unused parts. It answers nothing else meanwhile. */
  async defragment(address: string): Promise<void> {
    await this.#client.askAt(address, DEFRAGMENT, {}, { silenceMs: DEFRAGMENT_MS });
  }

  close(): void {
    this.#client.close();
  }
}
