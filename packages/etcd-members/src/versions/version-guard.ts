import type { Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { join } from 'node:path';
import type { Peer } from '../member/bootstrap.js';
import { DATA_DIR, type MemberStateFile } from '../member/member-state-file.js';
import { readClusterVersion } from '../member/etcd-database.js';
import {
  dataRefusal,
  isSameMinor,
  isUntested,
  joinRefusal,
  peerRefusal,
  recordAfter,
  type PeerVersion,
} from './upgrade-rules.js';

export interface VersionGuardOptions {
  /** The member's directory. */
  readonly folder: string;
  readonly serverId: string;
  /** An etcd version that is started even if the upgrade or downgrade to it is unsafe or unknown. */
  readonly forceVersion?: string;
}

export interface VersionGuardDeps {
  readonly stateFile: MemberStateFile;
  /** The version that a server's member is running; `undefined` if it does not respond. */
  readonly runningVersion: (serverId: string) => Promise<string | undefined>;
  readonly logger: Logger;
}

/** The installed etcd must not run here. Only the operator can resolve this. */
export class VersionRefused extends Error {
  override readonly name = 'VersionRefused';
}

/** Refuses an etcd version that could corrupt the member's data or is incompatible with its peers. */
export class VersionGuard {
  readonly #options: VersionGuardOptions;
  readonly #deps: VersionGuardDeps;
  /** By server id. A peer that is restarting must still count with its old version. */
  readonly #peers = new Map<string, string>();
  #warned = '';

  constructor(options: VersionGuardOptions, deps: VersionGuardDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Records that a version has run successfully on the data. */
  recordSuccess(version: string): void {
    const { stateFile } = this.#deps;
    const record = stateFile.record?.etcd;
    if (record?.last !== version) stateFile.update({ etcd: recordAfter(record, version) });
  }

  /** Checks a version for the existing member. @throws VersionRefused */
  async checkStart(program: string, others: readonly Peer[]): Promise<void> {
    const { stateFile, runningVersion } = this.#deps;
    if (stateFile.record?.etcd === undefined) {
      // Earlier releases kept no record, but their member may still be running.
      const running = await runningVersion(this.#options.serverId);
      if (running !== undefined) this.recordSuccess(running);
    }
    const record = stateFile.record?.etcd;
    let cluster: string | undefined;
    try {
      cluster = readClusterVersion(join(this.#options.folder, DATA_DIR, 'member', 'snap', 'db'));
    } catch (error) {
      if (record === undefined) {
        const problem = `cannot tell which etcd wrote the data of this server (${errorMessage(error)})`;
        this.#enforce(program, `${problem}: if it was etcd ${program}, set server.state.etcd.force_version to that`);
      }
    }
    const from = record?.last ?? cluster;
    const isStep = from === undefined || !isSameMinor(program, from);
    const refusal = dataRefusal(program, { ...record, cluster });
    this.#enforce(program, refusal ?? (isStep ? peerRefusal(program, await this.#listMembers(others)) : undefined));
  }

  /** Checks a version for a member that joins a running cluster. @throws VersionRefused */
  async checkJoin(program: string, others: readonly Peer[]): Promise<void> {
    const members = await this.#listMembers(others);
    if (members.length === 0) throw new Error('no etcd member has reported its version');
    this.#enforce(program, joinRefusal(program, members));
  }

  /** Checks a version for a cluster that is about to be bootstrapped. @throws VersionRefused */
  checkBootstrap(program: string, others: readonly Peer[]): void {
    const peers = others.flatMap(({ name, report }) =>
      report?.etcdVersion ? [{ name, version: report.etcdVersion }] : [],
    );
    this.#enforce(program, peerRefusal(program, peers));
  }

  async #listMembers(others: readonly Peer[]): Promise<readonly PeerVersion[]> {
    const peers = await Promise.all(
      others.map(async ({ id, name }) => {
        const version = (await this.#deps.runningVersion(id)) ?? this.#peers.get(id);
        if (version === undefined) return [];
        this.#peers.set(id, version);
        return [{ name, version }];
      }),
    );
    return peers.flat();
  }

  #enforce(program: string, refusal: string | undefined): void {
    if (refusal !== undefined && this.#options.forceVersion !== program) throw new VersionRefused(refusal);
    if (this.#warned === program || (refusal === undefined && !isUntested(program))) return;
    this.#warned = program;
    const { logger } = this.#deps;
    if (refusal === undefined)
      logger.warn('this etcd version is newer than any that Steppe was tested with', { version: program });
    else logger.warn('running etcd because of server.state.etcd.force_version', { despite: refusal });
  }
}
