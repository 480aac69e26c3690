import type { Clock, LogFields, Logger, Metrics } from '@steppe/runtime';
import { GrpcStatus } from '@steppe/runtime/grpc/internal';
import { Duty } from '@steppe/runtime/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import type { StateImage } from '../../change/commit.js';
import { stateError } from '../../errors.js';
import { STATE_METRICS } from '../../metrics.js';
import type { EngineFault, StateEngine } from '../state-engine.js';
import { ALARM, COMPACT, DEFRAGMENT, STATUS } from './etcd-calls.js';
import { grpcCodeOf, isPermissionDenied, type EtcdClient } from './etcd-client.js';
import type { EtcdKeys } from './etcd-keys.js';
import { fetchHeldRevision } from './compaction-guard.js';
import {
  ALARM_DEACTIVATE,
  ALARM_GET,
  ALARM_NO_SPACE,
  type AlarmMember,
  type StatusResponse,
} from './wire/etcd-messages.js';

export interface EtcdSpaceOptions {
  /**
   * History retention in milliseconds; default one minute. With 0, compaction and defragmentation are left to etcd and
   * its operators. A server that was offline for longer reads the whole state again.
   */
  readonly historyMs?: number;
  /** etcd's `--quota-backend-bytes`, which its API does not report; default 2 GiB, as in etcd. */
  readonly quotaBytes?: number;
  /** By how much etcd's own limit exceeds `quotaBytes`; default 0, with which the reserve is a part of the quota. */
  readonly reserveBytes?: number;
  /** How often etcd's space is checked, in milliseconds; default 10 000. */
  readonly checkMs?: number;
}

export interface EtcdHousekeepingDeps {
  readonly client: EtcdClient;
  readonly keys: EtcdKeys;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly isLeader: () => boolean;
  readonly hasLeader: () => boolean;
  /** Deletes unreachable generations; called on the leader. */
  readonly deleteOrphans: () => Promise<void>;
}

const DEFAULT_QUOTA = 2 ** 31;
/** Fraction of the quota above which etcd counts as nearly full. History is then kept only as long as necessary. */
const LOW_SPACE = 0.8;
/** Fraction of etcd's limit above which growth is refused. At the limit, etcd would refuse even the lease of a leader. */
const NO_GROWTH = 0.85;
/** Fraction of etcd's limit that still leaves room to elect a leader and to delete. */
const WORKABLE = 0.97;
/** The leader measures etcd again whenever it has written this fraction of the reserve, or of the quota. */
const MEASURE_AFTER = 1 / 16;
/** What a commit stores beside its rows, roughly. */
const HEAD_BYTES = 1_024;
/** Timeout for compaction and defragmentation, during which a member does not respond, in milliseconds. */
const WORK_MS = 300_000;
/** A fault that lasts is logged again after this time, in milliseconds. */
const REPEAT_MS = 3_600_000;
const REMEDY = 'raise its quota and server.state.etcd.quota, or purge jobs';

/**
 * Manages etcd's disk space. The leader compacts old history, and keeps a reserve. If etcd exceeds its quota anyway, the leader defragments
 * the members and disarms the alarm.
 */
export class EtcdHousekeeping {
  readonly #deps: EtcdHousekeepingDeps;
  readonly #historyMs: number;
  readonly #quotaBytes: number;
  /** The size at which etcd raises its alarm. */
  readonly #limitBytes: number;
  /** The size at which the reserve begins. */
  readonly #growthBytes: number;
  readonly #checkMs: number;
  /** 0 while it is unknown, or cannot be compared with the limit. */
  #usedBytes = 0;
  #unmeasuredBytes = Number.POSITIVE_INFINITY;
  #alarms: readonly AlarmMember[] = [];
  /** Revisions and when they were current, oldest first, in monotonic milliseconds. */
  #revisions: readonly { readonly revision: number; readonly atMs: number }[] = [];
  #compacted = 0;
  /** The revision of the last search for orphans. */
  #swept: number | undefined;
  /** Value of `#compacted` at the last defragmentation. */
  #defragmented = 0;
  #fault: EngineFault | undefined;
  /** Set while etcd refuses to compact. */
  #refusal: EngineFault | undefined;
  /** Calls that etcd's user may not make. */
  readonly #denied = new Set<string>();
  #lastLogged = '';
  #faultLoggedAt = 0;
  #stop: () => void = () => undefined;

  constructor(
    { historyMs = 60_000, quotaBytes = DEFAULT_QUOTA, reserveBytes = 0, checkMs = 10_000 }: EtcdSpaceOptions,
    deps: EtcdHousekeepingDeps,
  ) {
    this.#historyMs = historyMs;
    this.#quotaBytes = quotaBytes;
    this.#limitBytes = quotaBytes + reserveBytes;
    this.#growthBytes = Math.min(quotaBytes, NO_GROWTH * this.#limitBytes);
    this.#checkMs = checkMs;
    this.#deps = deps;
  }

  get trouble(): EngineFault | undefined {
    return this.#fault ?? (this.#deps.isLeader() ? this.#refusal : undefined);
  }

  get shortage(): StateEngine['shortage'] {
    if (this.#usedBytes <= this.#growthBytes) return undefined;
    return {
      message: `etcd is full and accepts no new data: ${this.#usage(this.#usedBytes)}; ${REMEDY}`,
      isSevere: 2 * this.#usedBytes > this.#growthBytes + this.#limitBytes,
    };
  }

  /** A burst of writes could use up the reserve between two checks. */
  didWrite(bytes: number): void {
    this.#unmeasuredBytes += bytes + HEAD_BYTES;
    const isDue =
      this.#unmeasuredBytes >= MEASURE_AFTER * Math.min(this.#limitBytes - this.#growthBytes, this.#quotaBytes);
    if (!isDue || this.#denied.has('Status')) return;
    this.#unmeasuredBytes = 0;
    this.#deps.client.ask(STATUS, {}).then(
      (status) => this.#assess(status, this.#alarms),
      () => undefined,
    );
  }

  /** A replacement is written beside the current state. @throws STATE_STORAGE_FAILED */
  requireRoomFor({ tables }: StateImage): void {
    let bytes = 0;
    for (const { rows } of tables.values()) for (const { key, value } of rows) bytes += key.length + value.length;
    if (this.#usedBytes === 0 || this.#usedBytes + bytes <= WORKABLE * this.#limitBytes) return;
    throw stateError(
      { code: 'STATE_STORAGE_FAILED' },
      `etcd has no room for another ${mebibytes(bytes)}, because it holds ${this.#usage(this.#usedBytes)}; ${REMEDY}`,
    );
  }

  start(): void {
    const every = { intervalMs: this.#checkMs, delayMs: this.#checkMs };
    const duty = new Duty({ ...every, task: 'maintain etcd', round: () => this.#check() }, this.#deps);
    duty.start();
    this.#stop = () => void duty.stop();
  }

  stop(): void {
    this.#stop();
  }

  /** Never rejects. */
  async #check(): Promise<void> {
    const { client, keys, logger, isLeader, hasLeader } = this.#deps;
    try {
      const status = await this.#callIfPermitted('Status', client.ask(STATUS, {}));
      const alarms = await this.#fetchAlarms(status);
      if (status !== undefined) this.#measure(status);
      this.#assess(status, alarms);
      this.#note(status ?? (await client.range({ key: keys.format })));
      if (this.#historyMs === 0) return;
      const full = alarms.filter(({ alarm }) => alarm === ALARM_NO_SPACE);
      if (isLeader()) await this.#deleteOrphans();
      // While etcd is full, no server can become the leader.
      if (isLeader() || (full.length > 0 && !hasLeader())) await this.#compact(status);
      const isOurs = isLeader() || !hasLeader();
      if (full.length > 0 && isOurs && this.#compacted > 0) await this.#defragment(full);
      // Compaction spares the newest revisions, so the last deletion would free nothing until the next write.
      if (isLeader() && this.#isLow(status))
        await client.txn({ compare: [], success: [{ put: { key: keys.nudge, value: '' } }], failure: [] });
    } catch (error) {
      logger.debug('etcd maintenance failed', { error: errorMessage(error) });
    }
  }

  /** Asking for alarms makes every member write to its disk, and the status tells whether there are any. */
  async #fetchAlarms(status: StatusResponse | undefined): Promise<readonly AlarmMember[]> {
    if (status?.errors.length === 0) return [];
    return (await this.#callIfPermitted('Alarm', this.#deps.client.ask(ALARM, { action: ALARM_GET })))?.alarms ?? [];
  }

  async #deleteOrphans(): Promise<void> {
    const revision = this.#revisions.at(-1)?.revision;
    if (revision === this.#swept) return;
    await this.#deps.deleteOrphans();
    this.#swept = revision;
  }

  /** Some etcd releases require the role `root` for maintenance calls. @returns `undefined` if permission is denied */
  async #callIfPermitted<Reply>(call: string, reply: Promise<Reply>): Promise<Reply | undefined> {
    try {
      return await reply;
    } catch (error) {
      if (!isPermissionDenied(error)) throw error;
      if (!this.#denied.has(call)) {
        const fix = "grant etcd's user the role root, or monitor the size and the alarms of etcd yourself";
        this.#deps.logger.warn('cannot monitor etcd disk usage', { call, error: errorMessage(error), fix });
      }
      this.#denied.add(call);
      return undefined;
    }
  }

  #measure({ dbSize, dbSizeInUse }: StatusResponse): void {
    const { metrics } = this.#deps;
    metrics.setGauge(STATE_METRICS.etcdUsed, dbSizeInUse);
    metrics.setGauge(STATE_METRICS.etcdSize, dbSize);
    metrics.setGauge(STATE_METRICS.etcdQuota, this.#quotaBytes);
  }

  #note({ header }: Pick<StatusResponse, 'header'>): void {
    const nowMs = this.#deps.clock.monotonic();
    this.#revisions = [...this.#revisions, { revision: header?.revision ?? 0, atMs: nowMs }];
    const newestOld = this.#revisions.findLastIndex(({ atMs }) => atMs <= nowMs - this.#historyMs);
    this.#revisions = this.#revisions.slice(Math.max(0, newestOld));
  }

  async #compact(status: StatusResponse | undefined): Promise<void> {
    const { client, clock, logger } = this.#deps;
    // A follower may still need changes since the last check without having placed a hold yet.
    const keptMs = this.#isLow(status) ? Math.min(this.#checkMs, this.#historyMs) : this.#historyMs;
    const old = this.#revisions.findLast(({ atMs }) => atMs <= clock.monotonic() - keptMs);
    if (old === undefined || old.revision - 1 <= this.#compacted) return;
    // Watches start one revision before the first that they need.
    const revision = Math.min(old.revision, await fetchHeldRevision(this.#deps)) - 1;
    if (revision <= this.#compacted) return;
    try {
      await client.ask(COMPACT, { revision, physical: true }, { timeoutMs: WORK_MS, idleTimeoutMs: WORK_MS });
      logger.debug('compacted etcd history', { revision });
    } catch (error) {
      // Another server compacted first.
      if (grpcCodeOf(error) !== GrpcStatus.outOfRange) {
        if (isSteppeError(error, 'STATE_STORAGE_FAILED')) this.#warnOfRefusal(error);
        throw error;
      }
    }
    this.#compacted = revision;
    if (this.#refusal !== undefined) logger.info('etcd compaction has resumed');
    this.#refusal = undefined;
  }

  /** Warns once, until a compaction succeeds. */
  #warnOfRefusal(error: unknown): void {
    if (this.#refusal !== undefined) return;
    const grant = isPermissionDenied(error) ? "grant etcd's user the role root, or " : '';
    const fix = `${grant}run etcd with --auto-compaction-retention and set server.state.etcd.compact_after = "0s"`;
    this.#refusal = { message: `etcd refuses to compact its history and will fill up: ${fix}`, isWritable: true };
    this.#deps.logger.warn(this.#refusal.message, { error: errorMessage(error) });
  }

  #isLow(status: StatusResponse | undefined): status is StatusResponse {
    return status !== undefined && status.dbSizeInUse > LOW_SPACE * this.#quotaBytes;
  }

  /** Defragments the members, because etcd counts free space within a file as used until the file is rewritten. */
  async #defragment(full: readonly AlarmMember[]): Promise<void> {
    const { client, logger } = this.#deps;
    const limits = { idleTimeoutMs: WORK_MS };
    try {
      // Only once per compaction, because defragmentation blocks a member.
      if (this.#defragmented < this.#compacted) await client.askEach(DEFRAGMENT, {}, limits);
      this.#defragmented = this.#compacted;
      const members = await client.askEach(STATUS, {}, limits);
      const sizes = { bytes: Math.max(...members.map(({ dbSize }) => dbSize)), quota_bytes: this.#quotaBytes };
      if (sizes.bytes > WORKABLE * this.#limitBytes) {
        this.#logOnce('etcd is full of live data: raise its quota and server.state.etcd.quota', sizes);
        return;
      }
      for (const { memberId, alarm } of full) await client.ask(ALARM, { action: ALARM_DEACTIVATE, memberId, alarm });
      logger.info('freed space in etcd, which accepts writes again', sizes);
      for (const status of members) this.#assess(status, []);
    } catch (error) {
      const fields = { error: errorMessage(error) };
      this.#logOnce('failed to free space in etcd, which is full: defragment it and disarm the alarm', fields);
    }
  }

  /** Logs a message once, until etcd's condition changes. */
  #logOnce(message: string, fields: LogFields): void {
    if (this.#lastLogged !== message) this.#deps.logger.error(message, fields);
    this.#lastLogged = message;
  }

  #usage(bytes: number): string {
    return `${mebibytes(bytes)} of ${mebibytes(this.#quotaBytes)}`;
  }

  #assess(status: StatusResponse | undefined, alarms: readonly AlarmMember[]): void {
    const { clock, logger } = this.#deps;
    const before = this.#fault;
    const wasShort = this.shortage !== undefined;
    // An etcd that works beyond the limit has a higher quota than the configuration says.
    // So may one whose quota nobody has stated.
    const isGuess = this.#quotaBytes === DEFAULT_QUOTA && this.#limitBytes === DEFAULT_QUOTA;
    this.#usedBytes = status === undefined || isGuess || status.dbSize > this.#limitBytes ? 0 : status.dbSizeInUse;
    this.#alarms = alarms;
    const { shortage } = this;
    if (alarms.some(({ alarm }) => alarm === ALARM_NO_SPACE)) {
      this.#fault = { code: 'ETCD_FULL', message: 'etcd is full and rejects writes', isWritable: false };
    } else if (alarms.length > 0) {
      this.#fault = { message: 'etcd reports corrupt data and rejects writes', isWritable: false };
    } else if (shortage !== undefined) {
      this.#fault = { code: 'ETCD_FULL', message: shortage.message, isWritable: true };
    } else if (this.#isLow(status)) {
      const message = `etcd is nearly full: ${this.#usage(status.dbSizeInUse)}`;
      this.#fault = { code: 'ETCD_FULL', message: `${message}; ${REMEDY}`, isWritable: true };
    } else this.#fault = undefined;
    const isDue = this.#fault !== undefined && clock.monotonic() - this.#faultLoggedAt >= REPEAT_MS;
    if (this.#fault?.isWritable === before?.isWritable && wasShort === (shortage !== undefined) && !isDue) return;
    this.#faultLoggedAt = clock.monotonic();
    this.#lastLogged = '';
    if (this.#fault === undefined) logger.info('etcd has recovered');
    else logger[this.#fault.isWritable ? 'warn' : 'error'](this.#fault.message);
  }
}

const mebibytes = (bytes: number): string => `${Math.round(bytes / 2 ** 20)} MiB`;
