import { hashOf } from '@steppe/acl/internal';
import { SCHEDULER_CONFIGURATION_WIRE } from '@steppe/domain';
import { encodeTimestamp } from '@steppe/domain/internal';
import { empty, json, type ApiRequest, type Reply } from '@steppe/http';
import {
  requireHash,
  schedulerConfiguration,
  type ForcedGc,
  type RegionRules,
  type SchedulerSettings,
  type StateReads,
  type UploadCollector,
} from '@steppe/region/internal';
import type { WorkerInfo, WorkerPool } from '@steppe/scheduler';
import { SCHEDULER_CONFIGURATION, SCHEDULER_CONFIGURATION_KEY } from '@steppe/state/internal';
import { isSteppeError, JsonSnapshot, SteppeError } from '@steppe/values';
import type { HandlersOf } from '../resource.js';
import { hashParameter } from '../shared/hash-parameter.js';
import { readHeaders } from '../shared/read-headers.js';
import { queryMeta, readRows } from '../shared/scheduling-reads.js';
import type { SCHEDULERS_API } from './contract.js';
import { schedulerError } from './errors.js';
import { CONFIGURATION_BODY, WORKERS_BODY } from './requests.js';

const SETTINGS = { table: SCHEDULER_CONFIGURATION, key: SCHEDULER_CONFIGURATION_KEY };

interface SchedulerHandlersDeps {
  /** Gossip name of this server. */
  readonly serverName: string;
  readonly pool: WorkerPool;
  readonly reads: StateReads;
  readonly settings: SchedulerSettings;
  readonly rules: RegionRules;
  readonly gc: ForcedGc;
  readonly uploads: Pick<UploadCollector, 'collectNow'>;
}

export class SchedulerHandlers implements HandlersOf<typeof SCHEDULERS_API> {
  readonly #deps: SchedulerHandlersDeps;
  /** Encoded again only when a worker changes. */
  #listed: { readonly workers: readonly WorkerInfo[]; readonly reply: Reply } | undefined;

  constructor(deps: SchedulerHandlersDeps) {
    this.#deps = deps;
  }

  workers(): Reply {
    const workers = this.#deps.pool.workers();
    const listed = this.#listed;
    if (listed?.workers.length === workers.length && workers.every((each, i) => isSameWorker(each, listed.workers[i])))
      return listed.reply;
    const snapshot = new JsonSnapshot({
      schedulers: workers.map((worker) => ({
        enabled_schedulers: worker.enabledSchedulers,
        id: worker.id,
        started: encodeTimestamp(worker.startedMs),
        status: worker.status,
        workload_status: worker.workloadStatus,
      })),
      server_id: this.#deps.serverName,
    });
    this.#listed = { workers: workers.map((worker) => ({ ...worker })), reply: json(snapshot) };
    return this.#listed.reply;
  }

  async writeWorkerConfig(request: ApiRequest): Promise<Reply> {
    const { numSchedulers, enabledSchedulers } = await WORKERS_BODY.read(request);
    requireHash('setting', { hash: this.#workersHash() }, hashParameter(request.query));
    try {
      this.#deps.pool.reconfigure({ numSchedulers, enabledSchedulers });
    } catch (error) {
      if (!isSteppeError(error, 'SCHEDULER_CONFIG_INVALID')) throw error;
      const key = 'key' in error.detail ? `${String(error.detail.key)}: ` : '';
      const { detail, message } = schedulerError('SCHEDULERS_VALUES_INVALID');
      throw new SteppeError({ ...detail, explanation: `${key}${error.message}` }, message);
    }
    return this.readWorkerConfig();
  }

  async readConfig(request: ApiRequest): Promise<Reply> {
    const read = await readRows(this.#deps.reads, request, [SETTINGS]);
    const configuration = SCHEDULER_CONFIGURATION_WIRE.encode(schedulerConfiguration(read.value));
    return json({ SchedulerConfig: configuration, ...queryMeta(read) }, readHeaders(read));
  }

  async writeConfig(request: ApiRequest<{ readonly cas: number | undefined }>): Promise<Reply> {
    const configuration = await CONFIGURATION_BODY.read(request);
    const { index, value } = await this.#deps.settings.set(configuration, request.parameters.cas);
    return json({ Updated: value, Index: index }, { 'X-Nomad-Index': `${index}` });
  }

  async retireRule({ path }: ApiRequest): Promise<Reply> {
    if (!(await this.#deps.rules.retire(path['name'] ?? ''))) throw schedulerError('RULE_NOT_FOUND');
    return empty();
  }

  async collectGarbage(): Promise<Reply> {
    this.#deps.gc.request();
    await this.#deps.uploads.collectNow();
    return empty();
  }

  reconcileSummaries(): Reply {
    return empty();
  }

  readWorkerConfig(): Reply {
    const { numSchedulers, enabledSchedulers } = this.#deps.pool.configuration();
    return json({
      enabled_schedulers: enabledSchedulers,
      hash: this.#workersHash(),
      num_schedulers: numSchedulers,
      server_id: this.#deps.serverName,
    });
  }

  #workersHash(): string {
    const { numSchedulers, enabledSchedulers } = this.#deps.pool.configuration();
    return hashOf([JSON.stringify([numSchedulers, enabledSchedulers])]);
  }
}

const isSameWorker = (a: WorkerInfo, b: WorkerInfo | undefined): boolean =>
  a.id === b?.id &&
  a.status === b.status &&
  a.workloadStatus === b.workloadStatus &&
  a.startedMs === b.startedMs &&
  a.enabledSchedulers === b.enabledSchedulers;
