import { fileInEffect } from '@steppe/certificates/internal';
import type { AgentConfig } from '@steppe/config';
import { opensslCiphers } from '@steppe/config/internal';
import { assertUsable } from '@steppe/http/internal';
import type { RpcTls } from '@steppe/rpc';
import { decodeAsciiText, SteppeError } from '@steppe/values';
import { fileProblem } from '@steppe/values/internal';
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

  async reload(config: AgentConfig): Promise<void> {
    this.#current = read(config);
  }
}

function read({ tls, dataDir }: AgentConfig): RpcTls | undefined {
  if (!tls.rpc) return undefined;
  const files: RpcTls = {
    ca: readSettingFile('tls.ca_file', fileInEffect(tls.caFile, dataDir)),
    cert: readSettingFile('tls.cert_file', tls.certFile),
    certFile: tls.certFile,
    key: readSettingFile('tls.key_file', tls.keyFile),
    minVersion: tls.tlsMinVersion === 'tls13' ? 'TLSv1.3' : 'TLSv1.2',
    ...(tls.tlsCipherSuites === '' ? {} : { ciphers: opensslCiphers(tls.tlsCipherSuites) }),
    verifyServerHostname: tls.verifyServerHostname,
  };
  assertUsable(files);
  return files;
}

function readSettingFile(setting: string, path: string): string {
  try {
    return decodeAsciiText(readFileSync(path));
  } catch (error) {
    const problem = path === '' ? 'is required when tls.rpc is on' : `cannot read ${path}: ${fileProblem(path, error)}`;
    throw new SteppeError({ code: 'TLS_FILE_UNREADABLE' }, `${setting}: ${problem}`, { cause: error });
  }
}
