import { validateTls } from '@steppe/agent-core/internal';
import { certificatesIn, fileInEffect } from '@steppe/certificates/internal';
import { diskFiles, type AgentConfig } from '@steppe/config';
import { errorMessage } from '@steppe/values';
import type { X509Certificate } from 'node:crypto';
import type { Fact } from './fact.js';
import { isForbidden } from './installations.js';

/** What the files of a `tls` block contain. */
export interface TlsFiles {
  /** Why the files cannot work together; `undefined` if they can. */
  readonly problem: string | undefined;
  readonly certificates: readonly Expiring[];
}

export interface Expiring {
  readonly kind: 'certificate' | 'CA';
  readonly file: string;
  readonly expiresMs: number;
  /** The start is known only for the files on this machine. */
  readonly startsMs?: number;
  readonly renewsItself: boolean;
}

export function readTlsFiles(config: AgentConfig, nowMs: number): Fact<TlsFiles> {
  const { tls } = config;
  const caFile = fileInEffect(tls.caFile, config.dataDir);
  try {
    const [own, ...chain] = readCertificates(tls.certFile);
    const authorities = tls.rpc || caFile !== '' ? readCertificates(caFile) : [];
    // A key that this user may not read is not the agent's fault.
    for (const path of [tls.keyFile, tls.caKeyFile]) if (path !== '') diskFiles.readFile(path);
    const issuer = authorities
      .filter((authority) => [own, ...chain].some((signed) => signed.verify(authority.publicKey)))
      .toSorted((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo))[0];
    const certificates: readonly Expiring[] = [
      { kind: 'certificate', file: tls.certFile, ...periodOf(own), renewsItself: tls.autoRenew },
      ...(issuer === undefined
        ? []
        : [{ kind: 'CA', file: caFile, ...periodOf(issuer), renewsItself: false } satisfies Expiring]),
    ];
    // Certificates that are expired or not yet valid are reported separately.
    const isInPeriod = certificates.every(({ startsMs = 0, expiresMs }) => startsMs <= nowMs && nowMs < expiresMs);
    return { value: { problem: isInPeriod ? refusalOf(config, nowMs) : undefined, certificates } };
  } catch (error) {
    if (isForbidden(error)) return { missing: `${errorMessage(error)}: run this command as root` };
    return { value: { problem: refusalOf(config, nowMs) ?? errorMessage(error), certificates: [] } };
  }
}

/** Why the agent would refuse its TLS settings. */
function refusalOf(config: AgentConfig, nowMs: number): string | undefined {
  try {
    validateTls(config, nowMs);
    return undefined;
  } catch (error) {
    return errorMessage(error).split('\n', 1)[0];
  }
}

const periodOf = ({ validFrom, validTo }: X509Certificate): Pick<Expiring, 'startsMs' | 'expiresMs'> => ({
  startsMs: Date.parse(validFrom),
  expiresMs: Date.parse(validTo),
});

function readCertificates(path: string): readonly [X509Certificate, ...X509Certificate[]] {
  const [first, ...others] = certificatesIn(diskFiles.readFile(path));
  if (first === undefined) throw new Error(`${path} has no certificate`);
  return [first, ...others];
}
