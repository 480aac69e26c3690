import { CSI_CALL_TIMEOUT_MS, type CsiCall, type CsiResult } from '@steppe/domain/csi/internal';
import { sleep } from '@steppe/runtime';
import { SECOND, type RegionTime } from '../time.js';

interface Surroundings {
  readonly time: RegionTime;
  delayMs(maxMs: number): number;
  didUseStorage(event: string): void;
}

const FAULTS = ['none', 'none', 'error', 'error', 'timeout', 'lost connection'] as const;

const failure = (code: string): CsiResult => ({ failure: { code, message: 'simulated' } });

/** The storage behind the controllers. It protects nothing by itself, so that every wrong call breaks a promise. */
export class StorageSystem {
  /** By external ID: the access mode on each node to which the disk is attached. */
  readonly disks = new Map<string, Map<string, string>>();
  /** By external ID: the time in which the disk cannot be attached. */
  readonly outages = new Map<string, { readonly fromMs: number; readonly untilMs: number }>();
  faultyUntilMs = 0;
  readonly #network: Surroundings;
  readonly #busy = new Set<string>();

  constructor(network: Surroundings) {
    this.#network = network;
  }

  get isBusy(): boolean {
    return this.#busy.size > 0;
  }

  isBroken(id: string): boolean {
    return this.#network.time.clock.now() < (this.outages.get(id)?.untilMs ?? 0);
  }

  /** A call that fails may still have its effect, also after its caller has gone. */
  async call(call: CsiCall): Promise<CsiResult> {
    const network = this.#network;
    const { clock } = network.time;
    const id = 'externalId' in call.request ? call.request.externalId : '';
    if (this.#busy.has(id)) return failure('ABORTED');
    this.#busy.add(id);
    const fault = clock.now() < this.faultyUntilMs ? FAULTS[network.delayMs(FAULTS.length) - 1] : 'none';
    const hasEffect = fault === 'none' || network.delayMs(2) === 1;
    const maxMs = fault === 'none' || fault === 'error' ? 3 * SECOND : 1.5 * CSI_CALL_TIMEOUT_MS;
    const done = sleep(clock, network.delayMs(maxMs)).then(() => {
      this.#busy.delete(id);
      const result = hasEffect ? this.#apply(id, call) : undefined;
      network.didUseStorage(`${call.method} of ${id} ${hasEffect ? 'done' : 'not done'}, fault: ${fault}`);
      return (fault === 'none' && result) || failure('INTERNAL');
    });
    if (fault === 'lost connection') throw new Error('connection lost');
    return fault === 'timeout' ? sleep(clock, CSI_CALL_TIMEOUT_MS).then(() => failure('DEADLINE_EXCEEDED')) : done;
  }

  #apply(id: string, { method, request }: CsiCall): CsiResult {
    const disk = this.disks.get(id);
    if (disk === undefined) return failure('NOT_FOUND');
    const isWrong =
      method === 'ControllerPublishVolume' &&
      request.readOnly !== request.capability.accessMode.endsWith('reader-only');
    if (isWrong) return failure('INVALID_ARGUMENT');
    if (method === 'ControllerPublishVolume' && this.isBroken(id)) return failure('INTERNAL');
    if (method === 'ControllerPublishVolume') disk.set(request.externalNodeId, request.capability.accessMode);
    else if (method === 'ControllerUnpublishVolume') disk.delete(request.externalNodeId);
    else if (method === 'DeleteVolume') this.disks.delete(id);
    return { reply: { publishContext: {} } };
  }
}
