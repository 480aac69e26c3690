import type { ApiClient, App } from '@steppe/api';
import { askCertificate, certificateProblem, readIngress, type DomainFacts } from '@steppe/apps/internal';
import { INGRESS_JOB, isIngress } from '@steppe/domain/internal';
import { json } from 'node:stream/consumers';
import type { Facts } from '../diagnosis/checks/check.js';
import { expiryFindings } from '../diagnosis/checks/expiry-findings.js';
import { readDiagnostics, type AgentTarget } from '../diagnosis/facts/agent-facts.js';
import type { Deadline } from '../diagnosis/facts/deadline.js';
import { valueOf, type Fact } from '../diagnosis/facts/fact.js';
import type { HealthRow } from '../diagnosis/facts/job-health-rows.js';
import { PAGE_SIZES, RegionReader } from '../diagnosis/facts/region-reader.js';
import type { TaskPort } from '../diagnosis/facts/task-ports.js';
import { REGION } from '../diagnosis/subject.js';

type ReadResult<Method extends 'agent' | 'apps'> = Awaited<ReturnType<RegionReader[Method]>>;
type Certificate = DomainFacts['certificates'][string];

/** The facts of the doctor, and those that only alerts need. */
export interface PolledFacts extends Facts {
  /** The health of all jobs except child jobs, including the healthy ones. */
  readonly jobHealth: readonly HealthRow[];
  readonly appRecords: Fact<readonly App[]>;
}

interface Cached<T> {
  readonly value: T;
  readonly atMs: number;
}

/** The results that one poll leaves for the next. */
export class PollCache {
  readonly agents: Map<string, Cached<ReadResult<'agent'>>> = new Map();
  readonly certificates: Map<string, Cached<Certificate>> = new Map();
  apps?: Cached<ReadResult<'apps'>>;
  ingress?: Cached<DomainFacts | undefined>;
  ingressSubmitTime?: number | undefined;
  /** The index of the variables in which the ingress stores certificates, and the time at which it last changed. */
  certificateIndex?: Cached<string | null | undefined>;
  failedRuns?: ReadonlySet<string>;
}

const SHORT_TTL_MS = 5 * 60_000;
const LONG_TTL_MS = 3_600_000;
/** Older entries belong to agents and domains that are gone. */
const EVICTION_MS = 2 * LONG_TTL_MS;
const MAX_HANDSHAKES_PER_POLL = 16;
const UNCHECKED: Certificate = { validity: { missing: 'it was not asked yet' }, source: 'acme', error: undefined };

const jobKey = (namespace: string, id: string): string => `${namespace}/${id}`;

/** Converts the health of a run into the health that the servers report for its periodic job. */
const asHealthOfParent = (run: HealthRow): HealthRow => ({
  ...run,
  ID: run.ParentID,
  ParentID: '',
  ChildID: run.ID,
  Periodic: true,
  Cause: run.Cause && { ...run.Cause, Summary: `Last run: ${run.Cause.Summary}` },
});

/** Reads the region for one poll. It caches the facts that are expensive to read and rarely change. */
export class PollingReader extends RegionReader {
  /** `apps` sets this field, whose data the doctor's facts do not include. */
  appRecords: PolledFacts['appRecords'] = { value: [] };
  readonly #cache: PollCache;
  readonly #nowMs: number;

  constructor(client: ApiClient, deadline: Deadline, { cache, nowMs }: { cache: PollCache; nowMs: number }) {
    super(client, deadline);
    this.#cache = cache;
    this.#nowMs = nowMs;
    for (const entries of [cache.agents, cache.certificates])
      for (const [key, { atMs }] of entries) if (nowMs - atMs > EVICTION_MS) entries.delete(key);
  }

  override async jobHealth(): Promise<Fact<readonly HealthRow[]>> {
    const rows = await super.jobHealth();
    if ('missing' in rows) return rows;
    const submitTime = rows.value.find(({ Namespace, ID }) => isIngress(Namespace, ID))?.SubmitTime;
    if (submitTime !== (this.#cache.ingressSubmitTime ?? submitTime)) delete this.#cache.ingress;
    this.#cache.ingressSubmitTime = submitTime;
    return { value: this.#withNewlyFailedRuns(rows.value) };
  }

  override async apps(): Promise<ReadResult<'apps'>> {
    this.appRecords = await this.listShares<App>('read-job', PAGE_SIZES.large, (page, options) =>
      this.client.page('/v1/steppe/apps', { ...page, namespace: '*', brief: true }, options),
    );
    const cached = this.#cache.apps;
    const areHealthy =
      cached && valueOf(cached.value)?.every(({ hasFaultyHelper }) => valueOf(hasFaultyHelper) === false);
    if (this.#isFresh(cached, areHealthy === true ? LONG_TTL_MS : SHORT_TTL_MS)) return cached.value;
    this.#cache.apps = this.#stamp(await super.apps());
    return this.#cache.apps.value;
  }

  /** Reads the diagnostics at every poll. The settings are cached unless a certificate needs attention. */
  override async agent(target: AgentTarget): Promise<ReadResult<'agent'>> {
    const key = JSON.stringify(target);
    const cached = this.#cache.agents.get(key);
    const settings = cached && valueOf(cached.value.settings);
    const areValid = settings?.certificates.every((each) => expiryFindings(REGION, each, Date.now()).length === 0);
    if (areValid === true && this.#isFresh(cached, SHORT_TTL_MS)) {
      const diagnostics = await this.read('agent:read', (options) => readDiagnostics(this.client, target, options));
      if ('value' in diagnostics) return { ...cached.value, diagnostics };
      this.#cache.agents.delete(key);
      return { settings: diagnostics, diagnostics };
    }
    const facts = await super.agent(target);
    this.#cache.agents.set(key, this.#stamp(facts));
    return facts;
  }

  /** Reads the status of the ingress at every poll, but inspects all certificates only once an hour. */
  override async domains(): Promise<DomainFacts | undefined> {
    const ingress = valueOf(await this.deadline.attempt((options) => readIngress(this.client, options)));
    if (ingress === undefined || ingress.Address === '') {
      delete this.#cache.ingress;
      return ingress && { ...ingress, certificates: {} };
    }
    const changedMs = await this.#readLastCertificateChange();
    if (!this.#isFresh(this.#cache.ingress, LONG_TTL_MS)) await this.#refreshIngress();
    const names = ingress.Domains.filter(({ Namespace }) => ingress.Namespaces?.includes(Namespace)).map(
      ({ Name }) => Name,
    );
    await this.#recheckCertificates(ingress.Address, names, changedMs);
    const certificates = Object.fromEntries(names.map((name) => [name, this.#certificateOf(name)]));
    return { ...this.#cache.ingress?.value, ...ingress, certificates };
  }

  /** The findings about the ports of tasks never become alerts. */
  protected override async taskPorts(): Promise<Fact<readonly TaskPort[]>> {
    return { value: [] };
  }

  /**
   * Drops child jobs. A periodic job gets the health of a run that has failed since the last poll, because a later run
   * may have succeeded already.
   */
  #withNewlyFailedRuns(rows: readonly HealthRow[]): readonly HealthRow[] {
    const failed = rows.filter(({ ParentID, Status }) => ParentID !== '' && Status === 'failing');
    const newlyFailed = failed.filter((run) => this.#cache.failedRuns?.has(jobKey(run.Namespace, run.ID)) === false);
    const byParent = new Map(newlyFailed.map((run) => [jobKey(run.Namespace, run.ParentID), run]));
    this.#cache.failedRuns = new Set(failed.map((run) => jobKey(run.Namespace, run.ID)));
    return rows
      .filter(({ ParentID }) => ParentID === '')
      .map((job) => {
        const run = job.Periodic ? byParent.get(jobKey(job.Namespace, job.ID)) : undefined;
        return run === undefined ? job : asHealthOfParent(run);
      });
  }

  async #refreshIngress(): Promise<void> {
    const facts = await super.domains();
    this.#cache.ingress = this.#stamp(facts);
    // The error of a certificate is dropped, because it comes from the log of the ingress, and would soon be outdated.
    for (const [name, certificate] of Object.entries(facts?.certificates ?? {}))
      if ('value' in certificate.validity)
        this.#cache.certificates.set(name, this.#stamp({ ...certificate, error: undefined }));
  }

  /**
   * Repeats the TLS handshake for the certificates that have a problem, or may have been replaced, the oldest first.
   */
  async #recheckCertificates(address: string, names: readonly string[], changedMs: number): Promise<void> {
    const checkedMs = (name: string): number => this.#cache.certificates.get(name)?.atMs ?? -LONG_TTL_MS;
    const hasProblem = (name: string): boolean =>
      certificateProblem(valueOf(this.#certificateOf(name).validity) ?? null, Date.now()) !== undefined;
    // The ingress loads a certificate shortly after storing it, so a check in the poll of the change is repeated too.
    const due = names
      .filter((name) => checkedMs(name) < this.#nowMs && (checkedMs(name) <= changedMs || hasProblem(name)))
      .toSorted((a, b) => checkedMs(a) - checkedMs(b));
    const recheck = async (name: string): Promise<void> => {
      const validity = await this.deadline.attempt(({ signal }) => askCertificate(address, name, signal));
      this.#cache.certificates.set(name, this.#stamp({ ...this.#certificateOf(name), validity }));
    };
    await Promise.all(due.slice(0, MAX_HANDSHAKES_PER_POLL).map(recheck));
  }

  /** Returns when the stored certificates last changed. A token gets their index even if it may list no variable. */
  async #readLastCertificateChange(): Promise<number> {
    const index = await this.deadline.attempt(async (options) => {
      const query = { namespace: INGRESS_JOB.namespace, per_page: 1, stale: true };
      const { header, body } = await this.client.download('/v1/vars', query, options);
      await json(body);
      return header('x-nomad-index');
    });
    if (this.#cache.certificateIndex?.value !== valueOf(index))
      this.#cache.certificateIndex = this.#stamp(valueOf(index));
    return this.#cache.certificateIndex?.atMs ?? -Infinity;
  }

  #certificateOf(name: string): Certificate {
    return this.#cache.certificates.get(name)?.value ?? UNCHECKED;
  }

  #stamp<T>(value: T): Cached<T> {
    return { value, atMs: this.#nowMs };
  }

  #isFresh<T>(cached: Cached<T> | undefined, ttlMs: number): cached is Cached<T> {
    return cached !== undefined && this.#nowMs - cached.atMs < ttlMs;
  }
}
