import { createPrivateKey } from 'node:crypto';
import { createCertificateRequest } from '@steppe/certificates';
import { certificatesIn, issuerIn } from '@steppe/certificates/internal';
import type { AgentConfig } from '@steppe/config';
import { encodeTimestamp } from '@steppe/domain/internal';
import type { Clock, Logger, Metrics, Phase, Random, Startable, Timer } from '@steppe/runtime';
import { Duty, onClockJump, SerialQueue } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { AGENT_METRICS } from '../metrics/agent-metrics.js';
import type { Reloadable, Reloader } from '../reload/reloader.js';
import type { IssuedCertificate } from '../rpc/certificate-methods.js';
import { checkReplaceable, readPem, replacePem } from './pem-files.js';
import { dueAtMs, isValidAt, pauseMs, retryMs, validityOf, type Validity } from './renewal-schedule.js';

/** Small steps of the clock add up. */
const MAX_SLEEP_MS = 600_000;
/** Without a valid certificate. Nothing tells this agent when the clock of a server has been corrected. */
const MAX_INVALID_PAUSE_MS = 30_000;

/** Where an agent gets its certificates. */
export interface CertificateSource {
  /** Whether the certificate in use lacks a name that a new one would have. */
  isOutdated?(certificate: string): boolean;
  obtain(
    request: string,
    options: { readonly isInvalid: boolean; readonly signal: AbortSignal },
  ): Promise<IssuedCertificate>;
}

interface CertificateRenewalDeps {
  readonly source: CertificateSource;
  /** The certificate in use, in PEM. Its file may be newer. */
  readonly certificate: () => string;
  readonly reloader: Pick<Reloader, 'config' | 'replaceTlsFiles'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** Implements `tls.auto_renew`. */
export class CertificateRenewal implements Startable, Reloadable {
  readonly name = 'certificate-renewal';
  readonly phase: Phase;
  readonly #deps: CertificateRenewalDeps;
  readonly #isServer: boolean;
  readonly #duty: Duty;
  readonly #stopping = new AbortController();
  #jitter: number | undefined;
  #jumps: Timer | undefined;
  #failures = 0;
  /** On the monotonic clock. */
  #notBeforeMs = 0;
  readonly #renewals = new SerialQueue();

  constructor(deps: CertificateRenewalDeps) {
    this.#deps = deps;
    this.#duty = new Duty({ task: 'renew the certificate', round: () => this.#renewIfDue() }, deps);
    this.#isServer = deps.reloader.config.server.enabled;
    // A server needs nobody for a new certificate, and needs that to reach the others. A client needs its servers.
    this.phase = this.#isServer ? 'storage' : 'listen';
  }

  get isEnabled(): boolean {
    const { autoRenew, rpc } = this.#deps.reloader.config.tls;
    return autoRenew && rpc;
  }

  /** @throws if a server cannot replace its expired certificate */
  async start(): Promise<void> {
    await this.#warnIfReadOnly(this.#deps.reloader.config);
    if (this.#isServer && this.#waitMs() <= 0) {
      await this.renew().catch((error: unknown) => {
        if (!this.#isExpired()) return;
        throw new Error(`tls.cert_file has expired and cannot be renewed: ${errorMessage(error)}`, { cause: error });
      });
    }
    this.#duty.start();
    this.#jumps = onClockJump(this.#deps.clock, () => void this.#reconsider(this.#deps.reloader.config));
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the agent is stopping'));
    this.#jumps?.cancel();
    await this.#duty.stop();
    await this.#renewals.waitUntilDrained();
  }

  /** The operator may have removed the cause of a failure, or installed another certificate. */
  async reload(config: AgentConfig): Promise<void> {
    await this.#reconsider(config);
  }

  /** Renews the certificate now, after any renewal in progress. @returns when the new one expires */
  renew(): Promise<number> {
    return this.#renewals.run(() => this.#attempt().finally(() => this.#duty.wake()));
  }

  async #reconsider(config: AgentConfig): Promise<void> {
    this.#deps.logger.faults?.set(this, undefined);
    await this.#warnIfReadOnly(config);
    this.#notBeforeMs = 0;
    this.#duty.wake();
  }

  /** @returns the time until the next look */
  async #renewIfDue(): Promise<number> {
    // The attempt has logged its failure.
    if (this.#waitMs() <= 0) await this.renew().catch(() => undefined);
    return this.isEnabled ? Math.min(this.#waitMs(), MAX_SLEEP_MS) : Number.POSITIVE_INFINITY;
  }

  #waitMs(): number {
    if (!this.isEnabled) return Number.POSITIVE_INFINITY;
    return Math.max(this.#untilDueMs(), this.#notBeforeMs - this.#deps.clock.monotonic());
  }

  #untilDueMs(): number {
    const { source, certificate, clock, random } = this.#deps;
    this.#jitter ??= random.next();
    const isOutdated = source.isOutdated?.(certificate()) === true;
    return isOutdated || !this.#isValid() ? 0 : dueAtMs(this.#validity(), this.#jitter) - clock.now();
  }

  async #attempt(): Promise<number> {
    const { random, logger, metrics } = this.#deps;
    const before = this.#validity();
    try {
      await this.#replace();
    } catch (error) {
      if (this.#stopping.signal.aborted) throw error;
      this.#failures += 1;
      // After an early renewal by hand, no further attempt follows that would clear the fault.
      if (this.isEnabled && this.#untilDueMs() <= 0) logger.faults?.set(this, 'the certificate cannot be renewed');
      this.#pause(retryMs(before, this.#failures, random.next()));
      metrics.incrCounter(AGENT_METRICS.certificateRenewalFailures);
      const fields = { error: errorMessage(error), expires: encodeTimestamp(before.toMs) };
      logger[this.#isExpired() ? 'error' : 'warn']('failed to renew the certificate', fields);
      throw error;
    }
    const validity = this.#validity();
    this.#failures = 0;
    logger.faults?.set(this, undefined);
    this.#pause(pauseMs(validity));
    metrics.incrCounter(AGENT_METRICS.certificateRenewals);
    logger.info('certificate renewed', { expires: encodeTimestamp(validity.toMs) });
    return validity.toMs;
  }

  #pause(ms: number): void {
    this.#notBeforeMs = this.#deps.clock.monotonic() + (this.#isValid() ? ms : Math.min(ms, MAX_INVALID_PAUSE_MS));
  }

  async #replace(): Promise<void> {
    const { source, reloader, clock } = this.#deps;
    const { signal } = this.#stopping;
    signal.throwIfAborted();
    const request = await createCertificateRequest(await readPem('tls.key_file', reloader.config.tls.keyFile));
    const issued = await source.obtain(request, { isInvalid: !this.#isValid(), signal });
    await reloader.replaceTlsFiles((config) => installCertificate(issued, config, clock.now()));
  }

  /** Otherwise the first sign would come when half of the lifetime has passed. */
  async #warnIfReadOnly({ tls }: AgentConfig): Promise<void> {
    if (!tls.autoRenew) return;
    await checkReplaceable('tls.cert_file', tls.certFile).catch((error: unknown) => {
      this.#deps.logger.faults?.set(
        this,
        'the certificate cannot be renewed: make tls.cert_file replaceable, and reload',
      );
      this.#deps.logger.warn('tls.auto_renew will fail', { error: errorMessage(error) });
    });
  }

  #validity(): Validity {
    return validityOf(this.#deps.certificate());
  }

  #isValid(): boolean {
    return isValidAt(this.#validity(), this.#deps.clock.now());
  }

  #isExpired(): boolean {
    return this.#validity().toMs <= this.#deps.clock.now();
  }
}

/** Writes a new certificate, and a client's CAs if they have changed. @throws an `Error` before it writes an unusable one */
async function installCertificate(
  { certificate, ca }: IssuedCertificate,
  { tls, server }: AgentConfig,
  nowMs: number,
): Promise<void> {
  const [leaf] = certificatesIn(certificate);
  const key = createPrivateKey(await readPem('tls.key_file', tls.keyFile));
  if (leaf?.checkPrivateKey(key) !== true) throw new Error('the new certificate does not belong to tls.key_file');
  if (issuerIn(ca, certificate) === undefined) throw new Error("none of the server's CAs has signed the certificate");
  if (Date.parse(leaf.validTo) <= nowMs) {
    throw new Error(`the new certificate has expired by this machine's clock, which shows ${encodeTimestamp(nowMs)}`);
  }
  if (certificatesIn(ca).every(({ validFrom }) => Date.parse(validFrom) > Date.parse(leaf.validTo))) {
    throw new Error("the new certificate ends before its CA begins; check the server's clock");
  }
  await checkReplaceable('tls.cert_file', tls.certFile);
  const bundle = certificatesIn(ca).join('');
  // The CAs come first, so that a crash never leaves a certificate without its CA.
  if (!server.enabled && bundle !== certificatesIn(await readPem('tls.ca_file', tls.caFile)).join('')) {
    await replacePem('tls.ca_file', tls.caFile, bundle);
  }
  await replacePem('tls.cert_file', tls.certFile, certificatesIn(certificate).join(''));
}
