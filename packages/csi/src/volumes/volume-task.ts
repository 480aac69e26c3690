import {
  hookFailure,
  type AllocHookContext,
  type TaskHook,
  type TaskHookContext,
  type TaskMount,
} from '@steppe/client';
import { propagationOf, type CsiHost } from '@steppe/client/internal';
import type { Task } from '@steppe/domain';
import { volumeName } from '@steppe/domain/internal';
import { hasReadOnlyFlag, isWriteClaim } from '@steppe/domain/csi/internal';
import type { Clock } from '@steppe/runtime';
import { AbortScope } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { CSI_EVENTS } from '../events.js';
import type { CsiDirectory } from '../files/csi-directory.js';
import type { MountRequest, NodeVolumes } from './node-volumes.js';

interface Deps {
  readonly host: Pick<CsiHost, 'abilities'>;
  readonly directory: Pick<CsiDirectory, 'isBlockDevice'>;
  readonly volumes: Pick<NodeVolumes, 'mount' | 'watch'>;
  readonly clock: Clock;
}

/** Nothing else ends the wait of a task whose allocation has been stopped already. */
const POSTSTOP_TIMEOUT_MS = 120_000;

/** Mounts the CSI volumes of a group before each start of a task, and restarts the task if it loses one. */
export class VolumeTask implements TaskHook {
  readonly #allocation: AllocHookContext;
  readonly #task: TaskHookContext;
  readonly #deps: Deps;
  #mounts: readonly TaskMount[] = [];
  #subscriptions: (() => void)[] = [];
  /** The latest reason for which each volume waited during this start, by label. */
  readonly #reasons = new Map<string, string>();

  constructor(allocation: AllocHookContext, task: TaskHookContext, deps: Deps) {
    this.#allocation = allocation;
    this.#task = task;
    this.#deps = deps;
  }

  async prepare({ signal }: { readonly signal: AbortSignal }): Promise<undefined> {
    const { lifecycle, csiPlugin } = this.#task.task();
    const isPoststop = lifecycle?.hook === 'poststop';
    // Jobs rely on a claim to keep the whole group from running twice.
    const requests = isPoststop || csiPlugin !== undefined ? this.#ownRequests() : this.#requests();
    const timeoutMs = isPoststop ? POSTSTOP_TIMEOUT_MS : Number.POSITIVE_INFINITY;
    const scope = new AbortScope({ clock: this.#deps.clock, timeoutMs, signals: [signal] });
    const mountAll = async (): Promise<void> => {
      this.#reasons.clear();
      this.#mounts = (await Promise.all(requests.map((request) => this.#mount(request, scope.signal)))).flat();
    };
    try {
      this.#requireIsolation();
      await mountAll();
      if (this.#reasons.size === 0) return;
      // One mount may have been lost during the wait for another.
      while (this.#reasons.size > 0) await mountAll();
      this.#task.note(CSI_EVENTS.mounted());
    } catch (error) {
      throw hookFailure(CSI_EVENTS.setupFailure(errorMessage(error)), 'fail', error);
    } finally {
      scope.abort();
    }
  }

  mounts(): readonly TaskMount[] {
    return this.#mounts;
  }

  async started(): Promise<void> {
    this.#subscriptions = this.#ownRequests().map((request) =>
      this.#deps.volumes.watch(request, () => {
        // It is refused if the task is stopping anyway.
        this.#task.restart(CSI_EVENTS.mountLost(request.volumeId)).catch(() => undefined);
      }),
    );
  }

  async stopping(): Promise<void> {
    this.release();
  }

  release(): void {
    for (const unsubscribe of this.#subscriptions.splice(0)) unsubscribe();
  }

  async #mount(request: MountRequest, signal: AbortSignal): Promise<readonly TaskMount[]> {
    const { directory, volumes } = this.#deps;
    const { label, volumeId, use } = request;
    const onWait = (reason: string): void => {
      if (this.#reasons.get(label) !== reason) this.#task.note(CSI_EVENTS.waiting(volumeId, reason));
      this.#reasons.set(label, reason);
    };
    const onOtherOptions = (): void => this.#task.note(CSI_EVENTS.otherOptions(volumeId));
    const { mountFlags = [] } = this.#allocation.current().group.volumes[label]?.mountOptions ?? {};
    const source = await volumes.mount(request, { signal, onWait, onOtherOptions }).catch((cause: unknown) => {
      throw new Error(`mounting volume ${JSON.stringify(volumeId)}: ${errorMessage(cause)}`, { cause });
    });
    const isDevice = use.attachmentMode === 'block-device' && (await directory.isBlockDevice(source));
    return this.#task.task().volumeMounts.flatMap((mount) =>
      mount.volume !== label
        ? []
        : {
            source,
            target: mount.destination,
            // A plugin's own read-only remount does not propagate out of its container.
            readOnly: use.readOnly || mount.readOnly || hasReadOnlyFlag(mountFlags),
            propagation: propagationOf(mount),
            isDevice,
            ...(mount.selinuxLabel !== '' && !use.readOnly && { selinuxLabel: mount.selinuxLabel }),
          },
    );
  }

  #requireIsolation(): void {
    const canMount = (task: Task): boolean => this.#deps.host.abilities(task).fileSystem === 'own';
    const task = this.#task.task();
    if (!this.#allocation.current().group.tasks.some(canMount)) throw new Error('no task supports CSI');
    if (!canMount(task) && this.#ownRequests().length > 0) {
      throw new Error(`task driver "${task.driver}" for "${task.name}" does not support CSI volumes`);
    }
  }

  #requests(): readonly MountRequest[] {
    const { allocation, group } = this.#allocation.current();
    return Object.entries(group.volumes)
      .filter(([, { type }]) => type === 'csi')
      .map(([label, volume]) => ({
        label,
        namespace: allocation.namespace,
        volumeId: volumeName(volume, allocation),
        use: {
          allocId: allocation.id,
          readOnly: !isWriteClaim(volume),
          accessMode: volume.accessMode,
          attachmentMode: volume.attachmentMode,
        },
      }));
  }

  #ownRequests(): readonly MountRequest[] {
    const { volumeMounts } = this.#task.task();
    return this.#requests().filter(({ label }) => volumeMounts.some(({ volume }) => volume === label));
  }
}
