import { INGRESS_JOB } from '@steppe/domain/internal';
import { TimeSlicer, type Startable } from '@steppe/runtime';
import { JOB_VERSIONS } from '@steppe/state';
import { APPS, DOMAIN_OWNERS, jobKey } from '@steppe/state/internal';
import { CommitDuty, type CommitDutyDeps } from '../apps/commit-duty.js';
import { batchSizeOf, writeInBatches } from '../scheduling/write-in-batches.js';
import { readClaim } from './app-claims.js';
import { DomainOwners, recordOwners } from './domain-owners.js';

const INGRESS_VERSIONS = `${jobKey(INGRESS_JOB)} `;

/**
 * A duty of the leader that records the owners of domains, and deletes the rows of domains that no app claims. It uses
 * transactions of its own, so that the write of an app does not pay for the domains of others.
 */
export class OwnerKeeper extends CommitDuty implements Startable {
  readonly name = 'steppe.owner-keeper';
  readonly #deps: CommitDutyDeps;
  /** The keys of the apps whose domains have yet to be recorded. */
  readonly #waiting = new Set<string>();
  #hasScanned = false;

  constructor(deps: CommitDutyDeps) {
    super('record the owners of domains', deps);
    this.#deps = deps;
  }

  protected forget(): void {
    this.#hasScanned = false;
    this.#waiting.clear();
  }

  protected onChange(table: string, key: string): void {
    if (table === APPS.name) this.#waiting.add(key);
    else if (table === JOB_VERSIONS.name && key.startsWith(INGRESS_VERSIONS)) this.#hasScanned = false;
    else return;
    this.duty.wake();
  }

  protected async round(signal: AbortSignal): Promise<number> {
    const { state, clock } = this.#deps;
    if (!this.#hasScanned) {
      this.#hasScanned = true;
      const snapshot = state.snapshot();
      for (const row of [...snapshot.range(APPS), ...snapshot.range(DOMAIN_OWNERS)]) this.#waiting.add(jobKey(row));
    }
    const slicer = new TimeSlicer(clock);
    for (const key of this.#waiting) {
      if (slicer.isOver) await slicer.next();
      if (signal.aborted) break;
      this.#waiting.delete(key);
      try {
        await this.#record(key);
      } catch (error) {
        this.#waiting.add(key);
        throw error;
      }
    }
    return Number.POSITIVE_INFINITY;
  }

  async #record(key: string): Promise<void> {
    const { state } = this.#deps;
    const snapshot = state.snapshot();
    const owners = new DomainOwners(snapshot);
    const app = snapshot.get(APPS, key);
    const isServed = app !== undefined && owners.policy.namespaces.includes(app.namespace);
    const domains = new Set(isServed ? readClaim(snapshot, app)?.domains : []);
    for (const { domain } of snapshot.find(DOMAIN_OWNERS, 'job', key)) domains.add(domain);
    await writeInBatches(
      [...domains].filter((domain) => !owners.isRecorded(domain)),
      async (batch, options) => (await state.transact((tx) => recordOwners(tx, batch), options)).index,
      batchSizeOf(state),
    );
  }
}
