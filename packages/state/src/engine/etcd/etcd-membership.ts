import type { Clock, Logger, Metrics } from '@steppe/runtime';
import { GrpcStatus } from '@steppe/runtime/grpc/internal';
import {
  DEFRAGMENT,
  MEMBER_ADD,
  MEMBER_LIST,
  MEMBER_PROMOTE,
  MEMBER_REMOVE,
  MOVE_LEADER,
  RANGE,
  STATUS,
} from './etcd-calls.js';
import { EtcdClient, grpcCodeOf, type EtcdClientOptions } from './etcd-client.js';
import type { MemberInfo } from './wire/cluster-messages.js';

export type EtcdMember = Readonly<MemberInfo>;

/** Status of a member, as it reports it. */
export interface EtcdMemberStatus {
  /** Id of etcd's leader; 0 if this member knows of none. */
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

/** Timeout for defragmentation, in milliseconds. */
const DEFRAGMENT_MS = 300_000;
/** No retries: one could take effect too late, and etcd logs every refusal. */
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
   * Adds a learner, which replicates the data but does not vote. etcd refuses this within five seconds of another
   * membership change, or while a member is down.
   * @param peerUrl - the new member's peer URL
   */
  async addLearner(peerUrl: string): Promise<void> {
    await this.#client.ask(MEMBER_ADD, { peerUrls: [peerUrl], isLearner: true }, ONCE);
  }

  /** Promotes a learner to voter. @returns false if it has not caught up yet */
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

  /** Transfers etcd's leadership. @param address - address of the current leader */
  async moveLeader(address: string, to: bigint): Promise<void> {
    await this.#client.askAt(address, MOVE_LEADER, { targetId: to });
  }

  /** Requests the status of one member. @throws an `Error` if it does not respond */
  async status(address: string): Promise<EtcdMemberStatus> {
    const { leader, raftIndex, dbSize, dbSizeInUse, version } = await this.#client.askAt(address, STATUS, {});
    return { leader, raftIndex, dbSize, dbSizeInUse, version };
  }

  /** Whether a member answers a linearizable read, which proves that it is up to date and has a quorum. Learners never do. */
  isInQuorum(address: string): Promise<boolean> {
    return this.#client.askAt(address, RANGE, { key: '/', keysOnly: true }).then(
      () => true,
      () => false,
    );
  }

  /** Defragments one member, which serves no requests meanwhile. */
  async defragment(address: string): Promise<void> {
    await this.#client.askAt(address, DEFRAGMENT, {}, { idleTimeoutMs: DEFRAGMENT_MS });
  }

  close(): void {
    this.#client.close();
  }
}
