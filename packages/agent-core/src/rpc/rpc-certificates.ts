import type { AgentConfig } from '@steppe/config';
import { opensslCiphers } from '@steppe/config';
import { decodeAsciiText, errorMessage, SteppeError } from '@steppe/domain';
import { assertUsable } from '@steppe/http/internal';
import type { RpcTls } from '@steppe/rpc';
import { checkCertificateNames } from '@steppe/rpc';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { Reloadable } from '../reload/reloader.js';

/** The agent's RPC certificates, loaded when the agent is composed and on each reload. */
export class RpcCertificates implements Reloadable {
  readonly name = 'rpc-tls';
  readonly usesTlsFiles = true;
  #current: RpcTls | undefined;

  /** @throws TLS_FILE_UNREADABLE naming setting and path */
  constructor(config: AgentConfig) {
    this.#current = read(config);
  }

  /** `undefined` if TLS is disabled. */
  get current(): RpcTls | undefined {
    return this.#current;
  }

  /** @throws TLS_FILE_UNREADABLE, TLS_FILES_UNUSABLE */
  async check(config: AgentConfig): Promise<void> {
    const next = read(config);
    if (next === undefined || next.cert === this.#current?.cert || !config.server.enabled) return;
    const problem = certificateProblem(next.cert, 'server', config);
    if (problem === undefined) return;
    throw new SteppeError({ code: 'TLS_FILES_UNUSABLE' }, `tls.cert_file ${config.tls.certFile}: ${problem}`);
  }

  async reload(config: AgentConfig): Promise<void> {
    this.#current = read(config);
  }
}

/** The reason why other agents would reject a certificate for a role; `undefined` if they accept it. */
export function certificateProblem(
  pem: string | Buffer,
  role: 'server' | 'client',
  { region, tls }: AgentConfig,
): string | undefined {
  try {
    const names = new X509Certificate(pem).subjectAltName ?? '';
    checkCertificateNames(names, { role, region, id: '' }, tls.verifyServerHostname);
    return undefined;
  } catch (error) {
    return errorMessage(error);
  }
}

function read({ tls }: AgentConfig): RpcTls | undefined {
  if (!tls.rpc) return undefined;
  const files: RpcTls = {
    ca: file('tls.ca_file', tls.caFile),
    cert: file('tls.cert_file', tls.certFile),
    key: file('tls.key_file', tls.keyFile),
    minVersion: tls.tlsMinVersion === 'tls13' ? 'TLSv1.3' : 'TLSv1.2',
    ...(tls.tlsCipherSuites === '' ? {} : { ciphers: opensslCiphers(tls.tlsCipherSuites) }),
    verifyServerHostname: tls.verifyServerHostname,
  };
  assertUsable(files);
  return files;
}

function file(setting: string, path: string): string {
  try {
    return decodeAsciiText(readFileSync(path));
  } catch (error) {
    const problem = path === '' ? 'is required when tls.rpc is on' : `cannot read ${path}`;
    throw new SteppeError({ code: 'TLS_FILE_UNREADABLE' }, `${setting}: ${problem}`, { cause: error });
  }
}
