import { issueCertificate, type CertificateAuthority, type CertificateOrder } from '@steppe/certificates';
import {
  agentNames,
  caPin,
  certificatesIn,
  fileInEffect,
  issuerIn,
  namesIn,
  openCa,
} from '@steppe/certificates/internal';
import type { AgentConfig } from '@steppe/config';
import { OUTER_ADDRESS_TAG, outerEndpoint } from '@steppe/domain/internal';
import type { Clock, Phase, Startable } from '@steppe/runtime';
import { errorMessage, SteppeError } from '@steppe/values';
import type { X509Certificate } from 'node:crypto';
import type { Reloadable } from '../reload/reloader.js';
import { agentError } from '../routes/errors.js';
import type { IssuedCertificate, JoinEndpoint } from '../rpc/certificate-methods.js';
import { readPem } from './pem-files.js';

type Names = Required<Pick<CertificateOrder, 'dnsNames' | 'addresses'>>;

export interface IssuingCa {
  readonly pin: string;
  readonly validFromMs: number;
}

interface CertificateIssuerDeps {
  /** The settings in effect. */
  readonly config: () => AgentConfig;
  readonly clock: Clock;
}

/** Signs certificates with `tls.ca_key_file`. It reads the key for each use, and keeps no copy. */
export class CertificateIssuer implements Startable, Reloadable {
  readonly name = 'certificate-issuer';
  readonly phase: Phase = 'storage';
  readonly #config: () => AgentConfig;
  readonly #clock: Clock;

  constructor({ config, clock }: CertificateIssuerDeps) {
    this.#config = config;
    this.#clock = clock;
  }

  start(): Promise<void> {
    return this.check(this.#config());
  }

  async stop(): Promise<void> {}

  /** @throws TLS_FILE_UNREADABLE, TLS_FILES_UNUSABLE */
  async check(config: AgentConfig): Promise<void> {
    if (config.tls.caKeyFile !== '') await readAuthority(config);
  }

  async reload(): Promise<void> {}

  /** The trusted CAs, without anything else that their file contains. @throws TLS_FILE_UNREADABLE */
  readBundle(): Promise<string> {
    return readBundle(this.#config());
  }

  /** @throws ISSUER_MISSING, TLS_FILE_UNREADABLE, TLS_FILES_UNUSABLE */
  authority(): Promise<CertificateAuthority> {
    return readAuthority(this.#config());
  }

  /** @throws CERTIFICATE_REQUEST_INVALID, CA_UNUSABLE, and as {@link authority} */
  async issue(request: string, names: Names, given?: CertificateAuthority): Promise<IssuedCertificate> {
    const authority = given ?? (await this.authority());
    const lifetime = { nowMs: this.#clock.now(), lifetimeMs: this.#config().tls.certificateTtlMs };
    const certificate = await issueCertificate({ request, ...names, ...lifetime }, authority);
    return { certificate: certificate + (await this.readChain(authority)).join(''), ca: authority.certificate };
  }

  /** Reads the cross-signed CA certificates, which follow the server's own in its chain. @throws TLS_FILE_UNREADABLE */
  async readChain(authority: CertificateAuthority): Promise<readonly X509Certificate[]> {
    const [, ...chain] = certificatesIn(await readPem('tls.cert_file', this.#config().tls.certFile));
    return chain[0]?.checkPrivateKey(openCa(authority).key) === true ? chain : [];
  }

  /** The names that this server needs now, and those that its certificate has. @throws TLS_FILE_UNREADABLE */
  async readOwnNames(): Promise<Names> {
    const config = this.#config();
    const needed = neededNames(config);
    const present = namesIn(await readPem('tls.cert_file', config.tls.certFile));
    return {
      dnsNames: [...needed.dnsNames, ...present.dnsNames],
      addresses: [...needed.addresses, ...present.addresses],
    };
  }

  /** Never rejects. */
  async joinEndpoint(): Promise<JoinEndpoint> {
    const { tls, advertise } = this.#config();
    if (tls.caKeyFile === '') return { problem: 'tls.ca_key_file is not set' };
    if (!tls.http) return { problem: 'tls.http is off' };
    if (tls.verifyHttpsClient) return { problem: 'tls.verify_https_client refuses machines without a certificate' };
    try {
      const authority = await this.authority();
      const ca = issuerIn(authority.certificate, await readPem('tls.cert_file', tls.certFile));
      if (ca === undefined) return { problem: 'no CA in tls.ca_file has signed tls.cert_file' };
      const outerAddress = outerEndpoint(advertise.http, { [OUTER_ADDRESS_TAG]: advertise.outer });
      return {
        address: advertise.http,
        ...(outerAddress && { outerAddress }),
        pin: caPin(ca),
        issuerPin: issuingCaOf(authority).pin,
      };
    } catch (error) {
      return { problem: errorMessage(error) };
    }
  }
}

/** Identifies the CA to which the key belongs. */
export function issuingCaOf(authority: CertificateAuthority): IssuingCa {
  const { certificate } = openCa(authority);
  return { pin: caPin(String(certificate)), validFromMs: Date.parse(certificate.validFrom) };
}

/** The names of a server's role and of its advertised addresses. */
export const neededNames = ({ region, advertise }: AgentConfig): Names =>
  agentNames(
    'server',
    region,
    [advertise.http, advertise.rpc, advertise.serf, ...(advertise.outer ? [advertise.outer] : [])].map(hostOf),
  );

/** @param address - a host with or without a port; an IPv6 address with a port is in brackets */
export const hostOf = (address: string): string =>
  /^\[(.*)\](?::\d+)?$/.exec(address)?.[1] ?? /^([^:]*):\d+$/.exec(address)?.[1] ?? address;

const readBundle = async ({ tls, dataDir }: AgentConfig): Promise<string> =>
  certificatesIn(await readPem('tls.ca_file', fileInEffect(tls.caFile, dataDir))).join('');

async function readAuthority(config: AgentConfig): Promise<CertificateAuthority> {
  const caFile = fileInEffect(config.tls.caFile, config.dataDir);
  const caKeyFile = fileInEffect(config.tls.caKeyFile, config.dataDir);
  if (caKeyFile === '') throw agentError('ISSUER_MISSING', 'this server has no tls.ca_key_file');
  const authority = { certificate: await readBundle(config), key: await readPem('tls.ca_key_file', caKeyFile) };
  try {
    return { ...authority, key: openCa(authority).key.export({ format: 'pem', type: 'pkcs8' }).toString() };
  } catch (error) {
    const message = `tls.ca_key_file ${caKeyFile}: ${errorMessage(error)} (tls.ca_file is ${caFile})`;
    throw new SteppeError({ code: 'TLS_FILES_UNUSABLE' }, message, { cause: error });
  }
}
