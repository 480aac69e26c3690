import type { Reloadable } from '@steppe/agent-core';
import {
  checkReplaceable,
  issuingCaOf,
  readPem,
  replaceCaFile,
  replacePem,
  type CertificateIssuer,
  type Reloader,
} from '@steppe/agent-core/internal';
import { createCa, createCertificateRequest } from '@steppe/certificates';
import { caPin, certificatesIn, crossSign, issuerIn, openCa, pinnedCa } from '@steppe/certificates/internal';
import type { AgentConfig } from '@steppe/config';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import type { ServerEvents } from '@steppe/region/internal';
import type { Clock, Logger, Startable } from '@steppe/runtime';
import { makeDirectoryDurably, replaceFile } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import * as v from 'valibot';
import { compareStages, STAGES, type Stage } from './stages.js';

/** API clients that trust only an earlier CA keep working for this many rotations. */
const MAX_CROSS_SIGNED = 3;

const UNFINISHED =
  'the rotation of the CA is not finished: unless it is running, resume it with `steppe tls ca rotate`';

/** It contains the new key, so servers keep it in a private file, and never in the state. */
export const ROTATION = v.object({
  stage: v.picklist(STAGES),
  /** The pin of the old CA. */
  replaces: v.string(),
  certificate: v.string(),
  key: v.string(),
  /** The chain of cross-signed CAs, starting with the new CA as signed by the old one. */
  chain: v.string(),
});
export type Rotation = v.InferOutput<typeof ROTATION>;

/** The pin of a server's issuing CA, and its rotation, without the key. */
export interface CaStatus {
  readonly pin: string;
  readonly rotation?: { readonly pin: string; readonly replaces: string; readonly stage: Stage };
}
export type CaReport = CaStatus | { readonly problem: string };

interface ServerCaDeps {
  readonly reloader: Pick<Reloader, 'config' | 'replaceTlsFiles'>;
  readonly issuer: CertificateIssuer;
  /** Adds a recent event of this server. */
  readonly record?: ServerEvents['recordOwn'];
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Takes the TLS files of this server through a rotation. They work together after each single write. */
export class ServerCa implements Startable, Reloadable {
  readonly name = 'ca-rotation';
  readonly phase = 'work';
  readonly usesTlsFiles = true;
  readonly #deps: ServerCaDeps;
  readonly #file: string;

  constructor(deps: ServerCaDeps) {
    this.#deps = deps;
    this.#file = join(deps.reloader.config.dataDir, 'tls', 'rotation.json');
  }

  start(): Promise<void> {
    return this.reload();
  }

  stop(): Promise<void> {
    return Promise.resolve();
  }

  /** Updates the warning in the agent's health. Each stage ends with a reload of the TLS files. */
  async reload(): Promise<void> {
    // If the files are unreadable, the command says why.
    const isUnfinished = await this.readRotation().then(Boolean, () => true);
    this.#deps.logger.faults?.set(this, isUnfinished ? UNFINISHED : undefined);
  }

  /** Never rejects. */
  async report(): Promise<CaReport> {
    const { reloader, issuer } = this.#deps;
    const problem = settingsProblem(reloader.config);
    if (problem !== undefined) return { problem };
    try {
      await checkReplaceable('tls.cert_file', reloader.config.tls.certFile);
      const authority = await issuer.authority();
      const { certificate } = openCa(authority);
      if (!certificate.verify(certificate.publicKey)) return { problem: `its CA is an intermediate; ${BY_HAND}` };
      const { pin } = issuingCaOf(authority);
      const stored = await this.readRotation();
      if (stored === undefined) return { pin };
      return { pin, rotation: { pin: caPin(stored.certificate), replaces: stored.replaces, stage: stored.stage } };
    } catch (error) {
      return { problem: errorMessage(error) };
    }
  }

  /** The rotation in progress. One that this server dropped out of does not count once it has been given other CAs. */
  async readRotation(): Promise<Rotation | undefined> {
    const stored = existsSync(this.#file) ? tryDecodeJson(ROTATION, await readFile(this.#file, 'utf8')) : undefined;
    if (stored === undefined) return undefined;
    const authority = await this.#deps.issuer.authority();
    const { pin } = issuingCaOf(authority);
    if (pin === stored.replaces) return stored;
    const isOpen = stored.stage === 'retire' || pinnedCa(authority.certificate, stored.replaces) !== undefined;
    return pin === caPin(stored.certificate) && isOpen ? stored : undefined;
  }

  /** Creates a CA, and stores nothing. */
  async createRotation(days: number): Promise<Rotation> {
    const { issuer, clock } = this.#deps;
    const old = await issuer.authority();
    const next = await createCa({ name: 'Steppe CA', nowMs: clock.now(), lifetimeMs: days * 86_400_000 });
    const chain = [await crossSign(next, old), ...(await issuer.readChain(old))].slice(0, MAX_CROSS_SIGNED).join('');
    return { ...next, stage: 'trust', replaces: issuingCaOf(old).pin, chain };
  }

  /** Completes a stage and those before it. Idempotent. @throws an `Error` */
  apply(rotation: Rotation): Promise<void> {
    const { reloader, issuer, logger } = this.#deps;
    return reloader.replaceTlsFiles(async (config) => {
      const { stage, replaces, certificate } = rotation;
      const pin = caPin(certificate);
      const current = issuingCaOf(await issuer.authority()).pin;
      const stored = await this.readRotation();
      // Two leaders can each have begun a rotation. Nothing depends on one that is still at its first stage.
      const rival = stored?.certificate === certificate ? undefined : stored;
      if (![replaces, pin].includes(current) || (rival !== undefined && rival.stage !== 'trust'))
        throw new Error('it has another CA');
      if (stored !== undefined && compareStages(stored.stage, stage) > 0) return;
      if (stage !== 'done') await this.#store(rotation);
      await this.#trust(config, certificate, rival && caPin(rival.certificate));
      if (stage !== 'trust') await this.#issue(config, rotation);
      if (compareStages(stage, 'retire') >= 0) await this.#trust(config, certificate, replaces);
      if (stage === 'done') await rm(this.#file, { force: true });
      if (stored?.stage !== stage) logger.info('rotating the CA', { stage, ca: pin });
      if (stored === undefined && stage !== 'done')
        this.#deps.record?.({ level: 'info', message: 'Rotation of the CA started' });
      if (stored !== undefined && stage === 'done')
        this.#deps.record?.({ level: 'success', message: 'Rotation of the CA finished' });
    });
  }

  async #store(rotation: Rotation): Promise<void> {
    await makeDirectoryDurably(dirname(this.#file), 0o700);
    await replaceFile(this.#file, JSON.stringify(rotation));
    // No reload follows a stage that fails.
    this.#deps.logger.faults?.set(this, UNFINISHED);
  }

  /** The new CA comes first, because join tokens pin the first one that fits. Unrelated CAs stay. */
  async #trust({ tls, dataDir }: AgentConfig, ca: string, droppedPin: string | undefined): Promise<void> {
    const before = await this.#deps.issuer.readBundle();
    const all = certificatesIn(before);
    // A CA that was issued again has several certificates with one key.
    const dropped = all.filter((each) => [caPin(ca), droppedPin].includes(caPin(String(each))));
    const bundle =
      ca + all.filter((each) => !dropped.some(({ publicKey }) => publicKey.equals(each.publicKey))).join('');
    if (bundle !== before) await replaceCaFile('tls.ca_file', tls.caFile, dataDir, bundle);
  }

  async #issue({ tls, dataDir }: AgentConfig, { certificate: ca, key, chain }: Rotation): Promise<void> {
    const { issuer } = this.#deps;
    if (issuingCaOf(await issuer.authority()).pin !== caPin(ca))
      await replaceCaFile('tls.ca_key_file', tls.caKeyFile, dataDir, key);
    const own = await readPem('tls.cert_file', tls.certFile);
    if (issuerIn(ca, own) !== undefined && own.endsWith(chain)) return;
    const request = await createCertificateRequest(await readPem('tls.key_file', tls.keyFile));
    const [leaf] = certificatesIn((await issuer.issue(request, await issuer.readOwnNames())).certificate);
    await replacePem('tls.cert_file', tls.certFile, String(leaf) + chain);
  }
}

const BY_HAND = 'change the CA by hand, as "Certificates and keys" in the manual describes';

function settingsProblem({ tls, dataDir, server }: AgentConfig): string | undefined {
  if (!tls.rpc) return 'tls.rpc is off, so it has no CA';
  if (tls.caKeyFile === '' || !tls.autoRenew)
    return `its certificates are hand-made; set tls.ca_key_file and tls.auto_renew, or ${BY_HAND}`;
  if (tls.verifyHttpsClient) return `tls.verify_https_client would lock out the callers of its API; ${BY_HAND}`;
  const { addresses, caFile, certFile } = server.state.etcd;
  if (addresses.length > 0 && (caFile === tls.caFile || certFile === tls.certFile))
    return `it uses the same files for an external etcd; ${BY_HAND}`;
  return dataDir === '' ? 'it has no data_dir in which to keep the new key' : undefined;
}
