import { posix } from 'node:path';
import type { CsiClaimReply, CsiGrant } from '@steppe/domain/csi/internal';
import { silentLogger, sleep } from '@steppe/runtime';
import { SimClock } from '@steppe/runtime/simulation';
import { CsiCallError } from '../plugin-client/call-error.js';
import type { NodeService } from '../volumes/node-volume.js';
import { NodeVolumes, type MountRequest, type NodeVolumesDeps } from '../volumes/node-volumes.js';
import type { VolumeRecord } from '../volumes/volume-record.js';

/** `lost`: takes effect, and fails. `late`: times out, and takes effect afterwards. `ignored`: succeeds without effect. */
export type Fault = 'UNAVAILABLE' | 'INVALID_ARGUMENT' | 'lost' | 'late' | 'ignored' | undefined;

export interface SimulatedAlloc {
  readonly request: MountRequest;
  phase: 'active' | 'stopping' | 'ended';
  /** The mount on which its task runs. */
  mount?: SimulatedMount | undefined;
  failure?: unknown;
  readonly waits: string[];
  cancel?: () => void;
}

interface SimulatedMount {
  readonly volumeId: string;
  isDead: boolean;
}

const BASE = '/base';
const STEP_MS = 10;
export const SECRET = 'sesame';

/** A node's volumes between a leader, a disk and a plugin that records every call that breaks the specification. */
export class SimulatedMachine {
  readonly clock = new SimClock();
  readonly allocs = new Map<string, SimulatedAlloc>();
  readonly mounts = new Map<string, SimulatedMount>();
  readonly records = new Map<string, VolumeRecord>();
  readonly attached = new Set<string>();
  readonly calls: string[] = [];
  readonly violations: string[] = [];
  fault: (step: string) => Fault = () => undefined;
  capabilities = ['STAGE_UNSTAGE_VOLUME', 'EXPAND_VOLUME'];
  expandTo = 0;
  volumes!: NodeVolumes;
  #hasPlugin = true;
  #agent = 0;
  #boot = 0;
  /** The volumes on which the plugin works. */
  readonly #busy = new Set<string>();

  /** Starts an agent. The previous one takes no further step, but the plugin finishes its calls. */
  async restart({ reboot = false } = {}): Promise<void> {
    for (const alloc of this.allocs.values()) alloc.cancel?.();
    if (this.#agent > 0) void this.volumes.stop();
    this.#agent += 1;
    if (reboot) {
      this.#boot += 1;
      this.mounts.clear();
      for (const alloc of this.allocs.values()) alloc.mount = undefined;
    }
    this.volumes = new NodeVolumes(this.#createDeps(this.#agent));
    await this.volumes.restore();
    for (const alloc of this.allocs.values()) if (alloc.phase === 'active') void this.#run(alloc);
  }

  place(volumeId = 'data', use: Partial<MountRequest['use']> = {}): SimulatedAlloc {
    const allocId = `a${this.allocs.size}`;
    const access = { readOnly: false, accessMode: 'single-node-writer', attachmentMode: 'file-system', ...use };
    const request = { label: 'v', namespace: 'default', volumeId, use: { ...access, allocId } };
    const alloc: SimulatedAlloc = { request, phase: 'active', waits: [] };
    this.allocs.set(allocId, alloc);
    void this.#run(alloc);
    return alloc;
  }

  restartTask(alloc: SimulatedAlloc): void {
    alloc.cancel?.();
    alloc.mount = undefined;
    if (alloc.phase === 'active') void this.#run(alloc);
  }

  end(alloc: SimulatedAlloc): void {
    alloc.phase = 'ended';
    this.restartTask(alloc);
    this.volumes.release([alloc.request.use.allocId]);
  }

  setPlugin(isRunning: boolean, { isFuse = false } = {}): void {
    this.#hasPlugin = isRunning;
    if (isFuse) for (const mount of this.mounts.values()) mount.isDead = true;
    this.volumes.handlePluginChange('dir');
  }

  /** Detaches a volume if the node agrees. @returns its objection */
  async detach(volumeId = 'data'): Promise<string> {
    const agent = this.#agent;
    const { isReleased, problem } = await this.volumes.confirmRelease(
      { namespace: 'default', volumeId },
      new AbortController().signal,
    );
    if (!isReleased || agent !== this.#agent) return problem;
    this.#require(this.#pathsOf(volumeId).length === 0, 'detached while mounted');
    this.attached.delete(volumeId);
    return '';
  }

  async #run(alloc: SimulatedAlloc): Promise<void> {
    const abort = new AbortController();
    alloc.cancel = () => abort.abort();
    try {
      if (alloc.mount === undefined) {
        const path = await this.volumes.mount(alloc.request, {
          signal: abort.signal,
          onWait: (reason) => alloc.waits.push(reason),
        });
        abort.signal.throwIfAborted();
        alloc.mount = this.mounts.get(path);
        this.#require(alloc.mount?.isDead === false, 'started without a working mount');
      }
      alloc.cancel = this.volumes.watch(alloc.request, () => this.restartTask(alloc));
    } catch (error) {
      if (abort.signal.aborted) return;
      alloc.failure = error;
      this.end(alloc);
    }
  }

  #createDeps(agent: number): NodeVolumesDeps {
    const freezeIfKilled = async (): Promise<void> =>
      agent === this.#agent ? undefined : new Promise(() => undefined);
    const step = async <T>(name: string, effect: () => T): Promise<T> => {
      await sleep(this.clock, STEP_MS).then(freezeIfKilled);
      const fault = this.fault(name);
      const result = fault === undefined || fault === 'lost' ? effect() : undefined;
      await sleep(this.clock, STEP_MS).then(freezeIfKilled);
      if (fault !== undefined) throw new Error(`${name} failed`);
      return result as T;
    };
    const awaited = new Set<string>();
    const client = this.#createPlugin(async (method, volumeId, effect) => {
      await freezeIfKilled();
      this.#require(!awaited.has(volumeId), 'concurrent calls');
      awaited.add(volumeId);
      try {
        await this.#call(method, volumeId, effect);
      } finally {
        awaited.delete(volumeId);
        await freezeIfKilled();
      }
    });
    return {
      clock: this.clock,
      logger: silentLogger,
      host: {
        claim: ({ allocId }) => step('claim', () => this.#claim(allocId)),
        allocationPhase: (id) => this.allocs.get(id)?.phase ?? 'ended',
      },
      plugin: () =>
        this.#hasPlugin
          ? { client, baseDir: BASE, healthy: true, healthDescription: '', capabilities: this.capabilities }
          : undefined,
      store: {
        load: async () => [...this.records.values()],
        save: (name, record) => step('save', () => void this.records.set(name, record)),
        remove: (name) => step('remove', () => void this.records.delete(name)),
      },
      directory: {
        base: () => BASE,
        create: () => undefined,
        prune: () => undefined,
        inspect: async (_, path) => {
          const mount = this.mounts.get(posix.join(BASE, path));
          return { isMounted: mount !== undefined, hasMounts: mount !== undefined, isDead: mount?.isDead === true };
        },
        listMounts: () =>
          Array.from(this.mounts.keys(), (mountpoint) => ({ mountpoint, path: posix.relative(BASE, mountpoint) })),
      },
    };
  }

  /** Grants conflicting claims too, as a leader does once it takes the first allocation for ended. */
  #claim(allocId: string): CsiClaimReply {
    const alloc = this.allocs.get(allocId);
    if (alloc?.phase !== 'active') return { status: 'refused', reason: 'the allocation is stopped' };
    const { namespace, volumeId, use } = alloc.request;
    this.attached.add(volumeId);
    const grant: CsiGrant = {
      namespace,
      volumeId,
      externalId: volumeId,
      pluginId: 'dir',
      readOnly: use.readOnly,
      capability: { ...use, fsType: 'ext4', mountFlags: [SECRET] },
      secrets: { password: SECRET },
      context: {},
      publishContext: {},
      expandTo: this.expandTo,
    };
    return { status: 'granted', grant };
  }

  #createPlugin(call: (method: string, volumeId: string, effect: () => void) => Promise<void>): NodeService['client'] {
    const mount = (volumeId: string, path: string, isDead: boolean): void => {
      this.#require(this.attached.has(volumeId), 'mounted while detached');
      this.#require(this.records.has(`default@${volumeId}`), 'mounted without a record');
      if (!this.mounts.has(path)) this.mounts.set(path, { volumeId, isDead });
    };
    return {
      stage: ({ volumeId }, path) => call('stage', volumeId, () => mount(volumeId, path, false)),
      publish: ({ volumeId }, { stagingPath, targetPath }) =>
        call('publish', volumeId, () => {
          this.#require(stagingPath === '' || this.mounts.has(stagingPath), 'published before staging');
          mount(volumeId, targetPath, this.mounts.get(stagingPath)?.isDead === true);
          const writers = this.#pathsOf(volumeId).filter((path) => path.includes('/rw-'));
          this.#require(writers.length < 2 || writers.every((path) => path.endsWith('multi-writer')), 'two writers');
        }),
      unpublish: (volumeId, path) =>
        call('unpublish', volumeId, () => {
          const isUsed = [...this.allocs.values()].some(
            (each) => each.mount?.isDead === false && each.mount === this.mounts.get(path),
          );
          this.#require(!isUsed, 'unpublished under a running task');
          this.mounts.delete(path);
        }),
      unstage: (volumeId, path) =>
        call('unstage', volumeId, () => {
          this.mounts.delete(path);
          this.#require(this.#pathsOf(volumeId).length === 0, 'unstaged while published');
        }),
      expand: ({ externalId }, { targetPath }) =>
        call('expand', externalId, () => this.#require(this.mounts.has(targetPath), 'expanded while unpublished')),
    };
  }

  async #call(method: string, volumeId: string, effect: () => void): Promise<void> {
    const failure = (code: string): Error => new CsiCallError(method, { code, message: 'injected' });
    this.calls.push(method);
    if (this.#busy.has(volumeId)) throw failure('ABORTED');
    const [fault, boot] = [this.fault(method), this.#boot];
    if (fault === 'UNAVAILABLE' || fault === 'INVALID_ARGUMENT') throw failure(fault);
    this.#busy.add(volumeId);
    this.clock.setTimer(fault === 'late' ? 7_000 : STEP_MS, () => {
      this.#busy.delete(volumeId);
      if (fault !== 'ignored' && boot === this.#boot) effect();
    });
    await sleep(this.clock, fault === 'late' ? 6_000 : 2 * STEP_MS);
    if (fault === 'late' || fault === 'lost') throw failure('DEADLINE_EXCEEDED');
  }

  #pathsOf(volumeId: string): readonly string[] {
    return [...this.mounts].filter(([, mount]) => mount.volumeId === volumeId).map(([path]) => path);
  }

  #require(isMet: boolean, violation: string): void {
    if (!isMet) this.violations.push(violation);
  }
}
