import type { ClientRuntime } from '@steppe/client';
import { isClientTerminal } from '@steppe/domain/internal';
import { LEAVE_FILES, type LeaveOutcome, type LeaveRequest } from '@steppe/domain/schema/internal';
import { sleep } from '@steppe/runtime';
import { replaceFileSync, retry, withDeadline } from '@steppe/runtime/internal';
import { isSteppeError } from '@steppe/values';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { callServers, drainSelf, proofOf, type ShutdownDrainDeps } from '../client/shutdown-drain.js';
import { DiskGetDemands } from '../rpc/disk-methods.js';
import { MAX_DRAIN_DEADLINE_MS, NodeRejoin } from '../rpc/drain-methods.js';
import type { Departure } from './leave-requests.js';

type Deps = ShutdownDrainDeps & { readonly client: Pick<ClientRuntime, 'allocations'> };

const POLL_MS = 500;
/** Time for tasks to end and for their disks to be copied, after the drain. */
const HANDOVER_MS = 600_000;

/** Drains this node for `steppe leave`, and makes it eligible again when its agent returns. */
export class ClientDeparture implements Departure {
  readonly #marker: string;
  readonly #deps: Deps;

  constructor(directory: string, deps: Deps) {
    this.#marker = join(directory, LEAVE_FILES.marker);
    this.#deps = deps;
  }

  async leave(request: LeaveRequest, signal: AbortSignal): Promise<LeaveOutcome> {
    const deadlineMs = Math.min(Math.ceil(request.deadlineMs), MAX_DRAIN_DEADLINE_MS) || -1;
    replaceFileSync(this.#marker, '');
    try {
      await drainSelf({ deadlineMs, ignoreSystemJobs: false, isLeaving: true }, signal, this.#deps);
    } catch (error) {
      if (isSteppeError(error, 'NODE_NOT_FOUND')) return { status: 'left' };
      throw error;
    }
    const reason = (): Error =>
      new Error('its tasks have not ended, or other nodes have not copied their ephemeral disks');
    const { clock } = this.#deps;
    await withDeadline({ clock, timeoutMs: HANDOVER_MS, signals: [signal], reason }, async (limited) => {
      while (await this.#isNeeded(limited)) await sleep(clock, POLL_MS, { signal: limited });
    });
    return { status: 'left' };
  }

  async rejoin(signal: AbortSignal): Promise<void> {
    if (!existsSync(this.#marker)) return;
    const { client, clock } = this.#deps;
    await retry({ clock, signal, backoff: { baseMs: POLL_MS, maxMs: 30_000 }, maxAttempts: Infinity }, () =>
      callServers(NodeRejoin, proofOf(client), signal, this.#deps),
    );
    if (!signal.aborted) rmSync(this.#marker, { force: true });
  }

  async #isNeeded(signal: AbortSignal): Promise<boolean> {
    const { client } = this.#deps;
    const allocations = client.allocations();
    if (!allocations.every(isClientTerminal)) return true;
    const ids = allocations.map(({ allocation }) => allocation.id);
    const { demands } = await callServers(DiskGetDemands, { ...proofOf(client), ids }, signal, this.#deps);
    return Object.values(demands).includes('fetch');
  }
}
