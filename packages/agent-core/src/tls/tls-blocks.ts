import { fileInEffect } from '@steppe/certificates/internal';
import type { AgentConfig } from '@steppe/config';
import { consulSettings, consulUrl, vaultSettings } from '@steppe/config/internal';
import type { KeyObject, X509Certificate } from 'node:crypto';
import { readCertificates, readPrivateKey, type FileContent, type NamedFile } from './pem-files.js';

/** The files of a block of the configuration. A path is empty if it is not set. */
export interface TlsBlock {
  readonly name: 'tls' | 'server.state.etcd' | 'consul' | 'vault';
  readonly caFile: NamedFile;
  readonly certFile: NamedFile;
  readonly keyFile: NamedFile;
}

export interface LoadedBlock extends TlsBlock {
  readonly cas: FileContent<readonly X509Certificate[] | undefined>;
  /** The own certificate, then its intermediates. */
  readonly own: FileContent<readonly X509Certificate[] | undefined>;
  readonly key: FileContent<KeyObject | undefined>;
}

type Paths = Readonly<Record<'caFile' | 'certFile' | 'keyFile', string>>;

const NOT_SET = { value: undefined };

/** The blocks whose files this agent uses. */
export function tlsBlocks(config: AgentConfig): readonly TlsBlock[] {
  const { tls, server, client } = config;
  const consul = consulSettings(config);
  const hasFiles = ({ caFile, certFile, keyFile }: Paths): boolean => `${caFile}${certFile}${keyFile}` !== '';
  const { engine, etcd } = server.state;
  const usesEtcd = server.enabled && engine === 'etcd' && etcd.addresses.length > 0 && hasFiles(etcd);
  const usesConsul = consul !== undefined && consulUrl(consul)?.protocol === 'https:' && hasFiles(consul);
  const vault = client.enabled ? vaultSettings(config) : undefined;
  return [
    ...(tls.http || tls.rpc ? [block('tls', { ...tls, caFile: fileInEffect(tls.caFile, config.dataDir) })] : []),
    ...(usesEtcd ? [block('server.state.etcd', etcd)] : []),
    ...(usesConsul ? [block('consul', consul)] : []),
    ...(vault !== undefined && hasFiles(vault) ? [block('vault', vault)] : []),
  ];
}

export const filesOf = ({ caFile, certFile, keyFile }: TlsBlock): readonly NamedFile[] =>
  [caFile, certFile, keyFile].filter(({ path }) => path !== '');

export function loadBlock(files: TlsBlock): LoadedBlock {
  const { caFile, certFile, keyFile } = files;
  return {
    ...files,
    cas: caFile.path === '' ? NOT_SET : readCertificates(caFile),
    own: certFile.path === '' ? NOT_SET : readCertificates(certFile),
    key: keyFile.path === '' ? NOT_SET : readPrivateKey(keyFile),
  };
}

const block = (name: TlsBlock['name'], { caFile, certFile, keyFile }: Paths): TlsBlock => ({
  name,
  caFile: { setting: `${name}.ca_file`, path: caFile },
  certFile: { setting: `${name}.cert_file`, path: certFile },
  keyFile: { setting: `${name}.key_file`, path: keyFile },
});
