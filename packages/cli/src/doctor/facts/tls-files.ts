import type { AgentConfig } from '@steppe/config';
import { diskFiles } from '@steppe/config';
import { errorMessage } from '@steppe/values';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { jsonField } from '../../shared/json-field.js';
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
  /** Unknown for other agents. */
  readonly startsMs?: number;
  readonly renewsItself: boolean;
}

const PEM_CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

export function readTlsFiles({ tls, server, region }: AgentConfig): Fact<TlsFiles> {
  try {
    const [own, ...chain] = certificatesIn('tls.cert_file', tls.certFile);
    const authorities = tls.rpc || tls.caFile !== '' ? certificatesIn('tls.ca_file', tls.caFile) : [];
    const key = parsed('tls.key_file', tls.keyFile, (text) => createPrivateKey(text));
    const issuer = authorities
      .filter((authority) => [own, ...chain].some((signed) => signed.verify(authority.publicKey)))
      .toSorted((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo))[0];
    const name = `server.${region}.nomad`;
    const problems = [
      ...(own.checkPrivateKey(key) ? [] : [`${tls.keyFile} is not the key of ${tls.certFile}`]),
      // The API alone may have a certificate of any CA.
      ...(tls.rpc && issuer === undefined ? [`no CA in ${tls.caFile} has signed ${tls.certFile}`] : []),
      ...(tls.rpc && server.enabled && own.checkHost(name) === undefined
        ? [`${tls.certFile} lacks the name ${name}`]
        : []),
    ];
    const certificates: readonly Expiring[] = [
      { kind: 'certificate', file: tls.certFile, ...periodOf(own), renewsItself: jsonField(tls, 'autoRenew') === true },
      ...(issuer === undefined
        ? []
        : [{ kind: 'CA', file: tls.caFile, ...periodOf(issuer), renewsItself: false } satisfies Expiring]),
    ];
    return { value: { problem: problems[0], certificates } };
  } catch (error) {
    if (isForbidden(error)) return { missing: `${errorMessage(error)}: run this command as root` };
    return { value: { problem: errorMessage(error), certificates: [] } };
  }
}

const periodOf = ({ validFrom, validTo }: X509Certificate): Pick<Expiring, 'startsMs' | 'expiresMs'> => ({
  startsMs: Date.parse(validFrom),
  expiresMs: Date.parse(validTo),
});

const certificatesIn = (setting: string, path: string): readonly [X509Certificate, ...X509Certificate[]] =>
  parsed(setting, path, (text) => {
    const [first = '', ...others] = text.match(PEM_CERTIFICATE) ?? [];
    return [new X509Certificate(first), ...others.map((pem) => new X509Certificate(pem))];
  });

function parsed<T>(setting: string, path: string, parse: (text: string) => T): T {
  if (path === '') throw new Error(`${setting} is not set`);
  const text = diskFiles.readFile(path);
  try {
    return parse(text);
  } catch (error) {
    throw new Error(`${setting} ${path} is not a PEM file of that kind`, { cause: error });
  }
}
