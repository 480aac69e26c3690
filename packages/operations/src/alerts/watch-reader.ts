import type { ApiClient, App } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { askCertificate, certificateProblem, readIngress, type DomainFacts } from '@steppe/apps/internal';
import { INGRESS_JOB, isIngress } from '@steppe/domain/internal';
import { json } from 'node:stream/consumers';
import { expiryFindings } from '../diagnosis/checks/expiry-findings.js';
import { readDiagnostics, type AgentTarget } from '../diagnosis/facts/agent-facts.js';
import type { Deadline } from '../diagnosis/facts/deadline.js';
import { valueOf, type Fact } from '../diagnosis/facts/fact.js';
import { RegionReader, unhealthyIn, type HealthRow } from '../diagnosis/facts/region-reader.js';
import { safeReason } from './safe-reason.js';

type Read<Name extends 'agent' | 'apps' | 'jobs'> = Awaited<ReturnType<RegionReader[Name]>>;
type Certificate = DomainFacts['certificates'][string];

interface Kept<T> {
  readonly value: T;
  readonly atMs: number;
}

/** What a look at the region leaves for the next one. */
export class Memory {
  readonly agents = new Map<string, Kept<Read<'agent'>>>();
  readonly certificates: Map<string, Kept<Certificate>> = new Map();
  apps?: Kept<Read<'apps'>>;
  ingress?: Kept<DomainFacts | undefined>;
  ingressSubmitted?: number | undefined;
  /** The index of the stored certificates, and when it was first seen. */
  stored?: Kept<string | null | undefined>;
  failedRuns?: ReadonlySet<string>;
}

const SETTINGS_MS = 5 * 60_000;
const HOUR_MS = 3_600_000;
const MAX_HANDSHAKES = 16;

const keyOf = ({ Namespace }: HealthRow, id: string): string => `${Namespace}/${id}`;

/** Reads for one look. It reuses the facts that are dear and rarely change, and leaves out the output of tasks. */
export class WatchReader extends RegionReader {
  /** Of the jobs that no other has launched. */
  health: readonly HealthRow[] = [];
  records: Fact<readonly App[]> = { value: [] };
  readonly #last: Memory;
  readonly #nowMs: number;

  constructor(client: ApiClient, deadline: Deadline, { memory, nowMs }: { memory: Memory; nowMs: number }) {
    super(client, deadline);
    this.#last = memory;
    this.#nowMs = nowMs;
    for (const kept of [memory.agents, memory.certificates])
      for (const [key, { atMs }] of kept) if (nowMs - atMs > 2 * HOUR_MS) kept.delete(key);
  }

  override async jobs(): Promise<Read<'jobs'>> {
    const rows = await this.listHealth('failing,degraded,blocked,deploying,healthy');
    if ('missing' in rows) return rows;
    // A run can fail, and the next one succeed, between two looks.
    const failed = rows.value.filter(({ ParentID, Status }) => ParentID !== '' && Status === 'failing');
    const unseen = failed.filter((run) => this.#last.failedRuns?.has(keyOf(run, run.ID)) === false);
    const runs = new Map(unseen.map((run) => [keyOf(run, run.ParentID), run]));
    this.#last.failedRuns = new Set(failed.map((run) => keyOf(run, run.ID)));
    this.health = rows.value
      .filter(({ ParentID }) => ParentID === '')
      .map((job) => {
        const run = job.Periodic ? runs.get(keyOf(job, job.ID)) : undefined;
        const row = run === undefined ? job : { ...run, ID: job.ID, ParentID: '', ChildID: run.ID, Periodic: true };
        return row.Status === 'healthy' ? row : { ...row, Reason: safeReason(row) };
      });
    const submitted = this.health.find(({ Namespace, ID }) => isIngress(Namespace, ID))?.SubmitTime;
    if (submitted !== (this.#last.ingressSubmitted ?? submitted)) delete this.#last.ingress;
    this.#last.ingressSubmitted = submitted;
    return { value: unhealthyIn(this.health) };
  }

  override async apps(): Promise<Read<'apps'>> {
    this.records = await this.read(
      'read-job',
      async (options) =>
        (await unlessMissing(this.client.get('/v1/steppe/apps', { namespace: '*', stale: true }, options))) ?? [],
    );
    const kept = this.#last.apps;
    const isSound = kept && valueOf(kept.value)?.every(({ hasFaultyHelper }) => valueOf(hasFaultyHelper) === false);
    if (this.#isFresh(kept, isSound === true ? HOUR_MS : SETTINGS_MS)) return kept.value;
    this.#last.apps = this.#keep(await super.apps());
    return this.#last.apps.value;
  }

  override async agent(target: AgentTarget): Promise<Read<'agent'>> {
    const key = JSON.stringify(target);
    const kept = this.#last.agents.get(key);
    const settings = kept && valueOf(kept.value.settings);
    const isSound = settings?.certificates.every((each) => expiryFindings('', each, Date.now()).length === 0);
    if (isSound === true && this.#isFresh(kept, SETTINGS_MS)) {
      const diagnostics = await this.read('agent:read', (options) => readDiagnostics(this.client, target, options));
      if ('value' in diagnostics) return { ...kept.value, diagnostics };
      this.#last.agents.delete(key);
      return { settings: diagnostics, diagnostics };
    }
    const facts = await super.agent(target);
    this.#last.agents.set(key, this.#keep(facts));
    return facts;
  }

  override async domains(): Promise<DomainFacts | undefined> {
    const view = valueOf(await this.deadline.attempt((options) => readIngress(this.client, options)));
    if (view === undefined || view.Address === '') {
      delete this.#last.ingress;
      return view && { ...view, certificates: {} };
    }
    const changedMs = await this.#readLastChange();
    const { certificates: kept } = this.#last;
    if (!this.#isFresh(this.#last.ingress, HOUR_MS)) {
      this.#last.ingress = this.#keep(await super.domains());
      // The error is from the log of the ingress.
      for (const [name, facts] of Object.entries(this.#last.ingress.value?.certificates ?? {}))
        if ('value' in facts.validity) kept.set(name, this.#keep({ ...facts, error: undefined }));
    }
    const served = view.Domains.filter(({ Namespace }) => view.Namespaces?.includes(Namespace)).map(({ Name }) => Name);
    // Time alone makes a known certificate overdue. The ingress loads a stored one a moment later.
    const askedMs = (name: string): number => kept.get(name)?.atMs ?? -HOUR_MS;
    const isDoubtful = (name: string): boolean =>
      askedMs(name) <= changedMs ||
      certificateProblem(valueOf(kept.get(name)?.value.validity ?? { value: null }) ?? null, Date.now()) !== undefined;
    const due = served.filter((name) => askedMs(name) < this.#nowMs && isDoubtful(name));
    const ask = async (name: string): Promise<void> => {
      const validity = await this.deadline.attempt(({ signal }) => askCertificate(view.Address, name, signal));
      kept.set(name, this.#keep({ ...(kept.get(name)?.value ?? UNASKED), validity }));
    };
    const oldestFirst = due.toSorted((a, b) => askedMs(a) - askedMs(b));
    await Promise.all(oldestFirst.slice(0, MAX_HANDSHAKES).map(ask));
    const certificates = served.map((name): [string, Certificate] => [name, kept.get(name)?.value ?? UNASKED]);
    return { ...this.#last.ingress?.value, ...view, certificates: Object.fromEntries(certificates) };
  }

  /** When a certificate was last stored. A token gets this index even if it may list no variable. */
  async #readLastChange(): Promise<number> {
    const index = await this.deadline.attempt(async (options) => {
      const query = { namespace: INGRESS_JOB.namespace, per_page: 1, stale: true };
      const { header, body } = await this.client.download('/v1/vars', query, options);
      await json(body);
      return header('x-nomad-index');
    });
    if (this.#last.stored?.value !== valueOf(index)) this.#last.stored = this.#keep(valueOf(index));
    return this.#last.stored?.atMs ?? -Infinity;
  }

  #keep<T>(value: T): Kept<T> {
    return { value, atMs: this.#nowMs };
  }

  #isFresh<T>(kept: Kept<T> | undefined, lifeMs: number): kept is Kept<T> {
    return kept !== undefined && this.#nowMs - kept.atMs < lifeMs;
  }
}

const UNASKED: Certificate = { validity: { missing: 'it was not asked yet' }, source: 'acme', error: undefined };
