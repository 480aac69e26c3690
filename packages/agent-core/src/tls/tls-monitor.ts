import type { AgentConfig } from '@steppe/config';
import type { Clock, Logger, Metrics, Phase, Startable, Timer } from '@steppe/runtime';
import { timestamp } from '@steppe/runtime/tls/internal';
import { HEALTHY, type HealthResult } from '../health/health-check.js';
import { AGENT_METRICS } from '../metrics/agent-metrics.js';
import type { Reloadable } from '../reload/reloader.js';
import { checkBlock, isSignedByCa, type TlsFinding } from './check-block.js';
import { DAY_MS, expiriesOf, expirySummary, expiryWarning, warnsFrom, type Expiry } from './expiry.js';
import { loadBlock, tlsBlocks, type LoadedBlock } from './tls-blocks.js';
import { assertNoErrors } from './validate-tls.js';

interface TlsMonitorDeps {
  readonly clock: Clock;
  readonly logger: Logger;
}

const CHECK_MS = 60_000;
const HOUR_MS = 3_600_000;
/** The files of etcd and Consul are read for each connection, so they change without a reload. */
const REREAD_MS = 10 * CHECK_MS;

/** Checks the TLS files at the start and before a reload, and reports the expiry of the certificates in use. */
export class TlsMonitor implements Startable, Reloadable {
  readonly name = 'tls';
  readonly usesTlsFiles = true;
  readonly phase: Phase = 'storage';
  readonly #deps: TlsMonitorDeps;
  /** When each warning was last logged, by setting and serial number. */
  #loggedAt = new Map<string, number>();
  #config: AgentConfig;
  #blocks: readonly LoadedBlock[] = [];
  /** The first to expire comes first. */
  #watched: readonly Expiry[] = [];
  #own: Readonly<Record<'certificate' | 'ca', Expiry | undefined>> = { certificate: undefined, ca: undefined };
  #timers: readonly Timer[] = [];
  #warnings: readonly string[] = [];

  constructor(config: AgentConfig, deps: TlsMonitorDeps) {
    this.#config = config;
    this.#deps = deps;
    this.#use(tlsBlocks(config).map(loadBlock));
  }

  /** @throws TLS_FILES_UNUSABLE if the agent cannot work with the files that it has loaded */
  assertUsable(): void {
    assertNoErrors(this.#findings());
  }

  async start(): Promise<void> {
    this.#announce();
  }

  async stop(): Promise<void> {
    for (const timer of this.#timers) timer.cancel();
  }

  /** Only the `tls` block can be reloaded, so problems in other blocks are ignored. @throws TLS_FILES_UNUSABLE */
  async check(config: AgentConfig): Promise<void> {
    const files = tlsBlocks(config).find(({ name }) => name === 'tls');
    if (files === undefined) return;
    const next = loadBlock(files);
    const current = this.#blocks.find(({ name }) => name === 'tls');
    const isSame = next.own.value?.[0]?.fingerprint256 === current?.own.value?.[0]?.fingerprint256;
    const nowMs = this.#deps.clock.now();
    const wasTrusted = current !== undefined && isSignedByCa(current, nowMs);
    assertNoErrors(checkBlock(next, { config, nowMs, willRenew: config.tls.autoRenew && isSame, wasTrusted }));
  }

  async reload(config: AgentConfig): Promise<void> {
    this.#config = config;
    this.#use(tlsBlocks(config).map(loadBlock));
    this.#announce();
  }

  /** Fails while peers refuse the agent's own certificate, although open connections keep working. */
  get health(): HealthResult {
    if (this.#watched.length === 0) return HEALTHY;
    const nowMs = this.#deps.clock.now();
    const { certificate, ca } = this.#own;
    for (const each of this.#config.tls.rpc ? [certificate, ca] : [certificate]) {
      if (each !== undefined && (nowMs < each.startMs || nowMs > each.endMs))
        return { ok: false, message: expirySummary(each, nowMs), code: 'CERTIFICATE_INVALID' };
    }
    const due = this.#due(nowMs).map((each) => expirySummary(each, nowMs));
    return due.length === 0 ? HEALTHY : { ok: true, message: due.join('; ') };
  }

  /** The section `tls` of the agent's stats; empty without TLS. */
  stats(): Readonly<Record<string, string>> {
    const { certificate, ca } = this.#own;
    if (certificate === undefined) return {};
    return {
      auto_renew: String(certificate.isRenewed),
      ca_expires: ca === undefined ? '' : timestamp(ca.endMs),
      ca_file: ca?.file.path ?? this.#config.tls.caFile,
      cert_expires: timestamp(certificate.endMs),
      cert_file: certificate.file.path,
    };
  }

  collect(metrics: Pick<Metrics, 'setGauge'>): void {
    const nowMs = this.#deps.clock.now();
    const left = ({ endMs }: Expiry): number => Math.floor((endMs - nowMs) / 1_000);
    const { certificate, ca } = this.#own;
    if (certificate !== undefined) metrics.setGauge(AGENT_METRICS.certificateExpiration, left(certificate));
    if (ca !== undefined) metrics.setGauge(AGENT_METRICS.caExpiration, left(ca));
    // Without the serial number, a series outlives renewals. Of certificates with the same name, the last to expire counts.
    for (const each of this.#watched) {
      metrics.setGauge(AGENT_METRICS.fileExpiration, left(each), { setting: each.file.setting, subject: each.subject });
    }
  }

  #use(blocks: readonly LoadedBlock[]): void {
    const nowMs = this.#deps.clock.now();
    const all = blocks.flatMap((each) => expiriesOf(each, each.name === 'tls' && this.#config.tls.autoRenew, nowMs));
    const first = (setting: string): Expiry | undefined => all.find(({ file }) => file.setting === setting);
    this.#blocks = blocks;
    this.#own = { certificate: first('tls.cert_file'), ca: first('tls.ca_file') };
    this.#watched = all.toSorted((a, b) => a.endMs - b.endMs);
  }

  #findings(): readonly TlsFinding[] {
    const config = this.#config;
    const context = { config, nowMs: this.#deps.clock.now(), willRenew: config.tls.autoRenew };
    return this.#blocks.flatMap((block) => checkBlock(block, context));
  }

  /** Logs what is new since the files were last loaded, and keeps watching. */
  #announce(): void {
    const { clock, logger } = this.#deps;
    const warnings = this.#findings().map(({ message }) => message);
    for (const message of warnings) if (!this.#warnings.includes(message)) logger.warn(message);
    this.#warnings = warnings;
    this.#warn();
    if (this.#timers.length > 0 || this.#blocks.length === 0) return;
    this.#timers = [clock.setTicker(CHECK_MS, () => this.#warn()), clock.setTicker(REREAD_MS, () => this.#reread())];
  }

  #reread(): void {
    if (this.#blocks.every(({ name }) => name === 'tls')) return;
    this.#use(
      this.#blocks.map((block) => {
        if (block.name === 'tls') return block;
        const next = loadBlock(block);
        // Files can be missing briefly while they are renewed.
        return (next.own.problem ?? next.cas.problem) === undefined ? next : block;
      }),
    );
  }

  #due(nowMs: number): readonly Expiry[] {
    return this.#watched.filter((each) => nowMs >= warnsFrom(each));
  }

  /** Repeats each warning daily, and hourly within two days of the expiry. */
  #warn(): void {
    const { clock, logger } = this.#deps;
    const nowMs = clock.now();
    const loggedAt = new Map<string, number>();
    for (const expiry of this.#due(nowMs)) {
      const id = `${expiry.file.setting} ${expiry.serial} ${expiry.endMs} ${nowMs > expiry.endMs}`;
      const last = this.#loggedAt.get(id) ?? -Infinity;
      const isDue = clock.monotonic() - last >= (Math.abs(expiry.endMs - nowMs) < 2 * DAY_MS ? HOUR_MS : DAY_MS);
      if (isDue) logger.warn(expiryWarning(expiry, nowMs));
      loggedAt.set(id, isDue ? clock.monotonic() : last);
    }
    this.#loggedAt = loggedAt;
  }
}
