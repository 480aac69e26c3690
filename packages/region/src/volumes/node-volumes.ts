import type {
  NodeCredentials,
  NodeVolumes as NodeVolumesAnswer,
  StoredVolume,
  VolumeReport,
  VolumesQuery,
} from '@steppe/domain';
import type { Clock } from '@steppe/runtime';
import type { StateReader, StateStore } from '@steppe/state';
import { HOST_VOLUMES } from '@steppe/state/internal';
import { requireNodeSecret } from '../nodes/node-secrets.js';
import { writeEach } from '../scheduling/write-in-batches.js';
import { deleteClaimsOfVolumes, deleteVolume } from './volume-claims.js';
import { withinLimits } from './volume-limits.js';

/** Maximum duration of a blocking query, milliseconds; the node then polls again. */
const MAX_WAIT_MS = 300_000;

/** Tells client nodes which volumes to create and delete, and stores their reports. */
export class NodeVolumes {
  readonly #state: StateStore;

  constructor({ state }: { readonly state: StateStore; readonly clock: Clock }) {
    this.#state = state;
  }

  /** Blocks until one of the node's volumes has changed after `minIndex`. @throws NODE_SECRET_MISMATCH */
  async list(
    node: NodeCredentials,
    { minIndex, maxWaitMs, signal }: VolumesQuery & { readonly signal: AbortSignal },
  ): Promise<NodeVolumesAnswer> {
    requireNodeSecret(this.#state.snapshot(), node.id, node.secret);
    if (minIndex > 0) {
      const own = { table: HOST_VOLUMES, where: { index: 'node', value: node.id } };
      await this.#state.waitBeyond(own, minIndex, { timeoutMs: Math.min(maxWaitMs, MAX_WAIT_MS), signal });
    }
    return this.#read(node.id);
  }

  /** @throws NODE_SECRET_MISMATCH, and what a transaction throws */
  async report(node: NodeCredentials, reports: readonly VolumeReport[]): Promise<void> {
    requireNodeSecret(this.#state.snapshot(), node.id, node.secret);
    // Finds the volume that still awaits a report. There may be none, because the caller may have given up in the
    // meantime.
    const findAwaited = (reader: StateReader, { id, step }: VolumeReport): StoredVolume | undefined => {
      const volume = reader.get(HOST_VOLUMES, id);
      return volume?.nodeId === node.id && volume.step === step ? volume : undefined;
    };
    const deleted = reports.filter(({ step, problem }) => step === 'delete' && problem === '');
    await deleteClaimsOfVolumes(this.#state, deleted, (reader, report) => findAwaited(reader, report) !== undefined);
    await writeEach(this.#state, reports, (tx, report) => {
      const { id, step, problem, hostPath, capacityBytes } = report;
      const volume = findAwaited(tx, report);
      if (volume === undefined) return;
      if (problem !== '') tx.put(HOST_VOLUMES, { ...volume, problem });
      else if (step === 'delete') deleteVolume(tx, id);
      else tx.put(HOST_VOLUMES, { ...volume, step: 'keep', hostPath, capacityBytes });
    });
  }

  #read(nodeId: string): NodeVolumesAnswer {
    const snapshot = this.#state.snapshot();
    return {
      index: snapshot.tableIndex(HOST_VOLUMES),
      volumes: Array.from(snapshot.find(HOST_VOLUMES, 'node', nodeId), withinLimits),
    };
  }
}
