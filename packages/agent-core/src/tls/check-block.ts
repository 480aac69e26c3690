import type { AgentConfig } from '@steppe/config';
import { opensslCiphers } from '@steppe/config/internal';
import { checkCertificateNames } from '@steppe/rpc/internal';
import { errorMessage } from '@steppe/values';
import type { KeyObject, X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContextOptions } from 'node:tls';
import { allowsPurpose, chainOf, endOf, isSelfSigned, quotedName, validityProblem } from './certificate-facts.js';
import { problemWith } from './pem-files.js';
import type { LoadedBlock } from './tls-blocks.js';

export interface TlsFinding {
  /** Whether the settings cannot work. Otherwise they work, at least in some clusters. */
  readonly isError: boolean;
  readonly message: string;
}

export interface CheckContext {
  readonly config: AgentConfig;
  readonly nowMs: number;
  /** Whether the agent is about to renew its certificate if that has expired. */
  readonly willRenew: boolean;
  /** On a reload: whether the certificate in use is signed by a CA in use. */
  readonly wasTrusted?: boolean;
}

type Findings = Generator<TlsFinding, void, undefined>;

const error = (message: string): TlsFinding => ({ isError: true, message });
const warning = (message: string): TlsFinding => ({ isError: false, message });

/** Finds what is wrong with the files of a block. Certificates that expire without stopping the agent are left to `expiryWarning`. */
export function checkBlock(block: LoadedBlock, context: CheckContext): readonly TlsFinding[] {
  if (block.name === 'tls') return [...checkAgent(block, context)];
  const findings = [...checkOutgoing(block, context)];
  // Without Consul or Vault, an agent still runs all other jobs.
  return block.name === 'server.state.etcd' ? findings : findings.map(({ message }) => warning(message));
}

/** Whether the certificate of a block has a chain to one of its CAs. */
export function isSignedByCa({ own, cas }: LoadedBlock, nowMs: number): boolean {
  const [leaf, ...intermediates] = own.value ?? [];
  return leaf !== undefined && chainOf(leaf, { intermediates, trusted: cas.value ?? [] }, nowMs).isTrusted;
}

/** For etcd, Consul and Vault. Only they know whether they ask for a client certificate, and which CAs they accept. */
function* checkOutgoing(block: LoadedBlock, { nowMs }: CheckContext): Findings {
  const { certFile, keyFile, cas, own } = block;
  if ((certFile.path === '') !== (keyFile.path === '')) {
    yield error(`${certFile.setting} and ${keyFile.setting} must be set together`);
  }
  if (cas.problem !== undefined) yield { isError: (cas.value?.length ?? 0) === 0, message: cas.problem };
  yield* checkKeyPair(block);
  const [leaf] = own.value ?? [];
  if (leaf === undefined) return;
  const invalid = nowMs > endOf(leaf) ? undefined : validityProblem(leaf, nowMs);
  if (invalid !== undefined) yield warning(problemWith(certFile, invalid));
  if (!allowsPurpose(leaf, 'clientAuth')) yield warning(problemWith(certFile, 'lacks the key usage clientAuth'));
}

function* checkAgent(block: LoadedBlock, context: CheckContext): Findings {
  const { tls } = context.config;
  const { caFile, certFile, keyFile, cas, own, key } = block;
  const needsCa = tls.rpc || tls.verifyHttpsClient;
  const unset = [...(tls.rpc ? [caFile] : []), certFile, keyFile].filter(({ path }) => path === '');
  for (const { setting } of unset) yield error(`${setting}: is required when tls.${tls.rpc ? 'rpc' : 'http'} is on`);
  if (!tls.rpc && needsCa && caFile.path === '') {
    yield error(`${caFile.setting}: is required when tls.verify_https_client is on`);
  }
  if (cas.problem !== undefined) {
    yield { isError: cas.value === undefined || (needsCa && cas.value.length === 0), message: cas.problem };
  }
  const pair = [...checkKeyPair(block)];
  yield* pair;
  const [leaf] = own.value ?? [];
  if (leaf === undefined || key.value === undefined || pair.length > 0) return;
  const invalid = validityProblem(leaf, context.nowMs);
  const isExpired = context.nowMs > endOf(leaf);
  if (invalid !== undefined && !(isExpired && context.willRenew)) {
    const remedy = isExpired
      ? 'renew it, or correct the clock'
      : 'correct the clock, or renew it if the clock is right';
    // A renewed certificate is valid for the other agents, even if this machine's clock is behind.
    yield { isError: isExpired || !tls.autoRenew, message: problemWith(certFile, `${invalid}; ${remedy}`) };
  }
  yield* checkChain(block, leaf, context);
  const role = tls.rpc ? [...checkRole(block, leaf, context.config)] : [];
  yield* role;
  if (!role.some(({ isError }) => isError)) yield* checkUsage(block, leaf, context.config);
  yield* checkCiphers(key.value, context.config);
}

function* checkKeyPair({ certFile, keyFile, own, key }: LoadedBlock): Findings {
  for (const { problem } of [own, key]) if (problem !== undefined) yield error(problem);
  const { value: certificates = [] } = own;
  const { value: privateKey } = key;
  if (certificates.length === 0 || privateKey === undefined || own.problem !== undefined) return;
  const together = `${certFile.setting} and ${keyFile.setting} cannot be used together`;
  const position = certificates.findIndex((each) => each.checkPrivateKey(privateKey));
  if (position < 0) yield error(`${together}: ${keyFile.path} is not the key of the certificate in ${certFile.path}`);
  else if (position > 0) yield error(problemWith(certFile, 'must begin with the own certificate, followed by its CAs'));
  else {
    const refusal = refusalOf({
      cert: certificates.join(''),
      key: privateKey.export({ type: 'pkcs8', format: 'pem' }),
    });
    if (refusal !== undefined) yield error(problemWith(certFile, `is refused by OpenSSL: ${refusal}`));
  }
}

function* checkChain(block: LoadedBlock, leaf: X509Certificate, context: CheckContext): Findings {
  const { config, nowMs, wasTrusted = false } = context;
  const { tls, server } = config;
  const { caFile, certFile } = block;
  const { value: trusted = [] } = block.cas;
  if (trusted.length === 0) return;
  const invalidIn = (certificates: readonly X509Certificate[], isError: boolean): readonly TlsFinding[] =>
    certificates.flatMap((each) => {
      const invalid = validityProblem(each, nowMs);
      const file = trusted.includes(each) ? caFile : certFile;
      const reason = `has the CA ${quotedName(each.subject)}, which ${invalid}; replace it, or correct the clock`;
      return invalid === undefined ? [] : [{ isError, message: problemWith(file, reason) }];
    });
  if (!tls.rpc && tls.verifyHttpsClient && trusted.every((each) => validityProblem(each, nowMs) !== undefined)) {
    yield* invalidIn(trusted.slice(0, 1), true);
  }
  const intermediates = block.own.value?.slice(1) ?? [];
  const { certificates, isTrusted } = chainOf(leaf, { intermediates, trusted }, nowMs);
  const last = certificates.at(-1) ?? leaf;
  if (isTrusted) {
    if (tls.rpc) yield* invalidIn(certificates.slice(1), true);
    return;
  }
  const issuer = last === leaf && isSelfSigned(leaf) ? 'it is self-signed' : `its issuer is ${quotedName(last.issuer)}`;
  const message = problemWith(
    certFile,
    `is not signed by a CA in ${caFile.setting} ${caFile.path}: ${issuer}; add that CA to ${caFile.setting}, append a missing intermediate to ${certFile.setting}, or replace the certificate`,
  );
  // Clients of the API have their own CAs, and servers may trust more CAs than a client agent does.
  yield {
    isError: tls.rpc && (server.enabled || wasTrusted || !trusted.some((each) => each.ca || isSelfSigned(each))),
    message,
  };
}

function* checkRole({ certFile }: LoadedBlock, leaf: X509Certificate, { server, region, tls }: AgentConfig): Findings {
  const problemAs = (role: 'server' | 'client', isNameNeeded: boolean): string | undefined => {
    try {
      checkCertificateNames(leaf.subjectAltName ?? '', { role, region, id: '' }, isNameNeeded);
      return undefined;
    } catch (refusal) {
      const names = leaf.subjectAltName ?? 'no names';
      return problemWith(certFile, `(${names}) is rejected by other agents: ${errorMessage(refusal)}`);
    }
  };
  const role = server.enabled ? 'server' : 'client';
  const certain = problemAs(role, false);
  // Whether a client needs a name is up to the setting of the servers.
  const problem = certain ?? problemAs(role, tls.verifyServerHostname);
  if (problem !== undefined) yield { isError: certain !== undefined, message: problem };
  else if (role === 'client' && problemAs('server', true) === undefined) {
    const remedy = 'replace it with one from `steppe tls cert create -client`';
    yield warning(problemWith(certFile, `gives this client agent server privileges; ${remedy}`));
  }
}

function* checkUsage({ certFile }: LoadedBlock, leaf: X509Certificate, { server, tls }: AgentConfig): Findings {
  const lacks = (usage: string, purpose: string): string =>
    problemWith(certFile, `lacks the key usage ${usage}, which it needs to ${purpose}; replace the certificate`);
  if ((tls.http || server.enabled) && !allowsPurpose(leaf, 'serverAuth')) {
    // A client agent runs its tasks without its own API.
    yield { isError: server.enabled || !tls.rpc, message: lacks('serverAuth', 'accept connections') };
  }
  if (tls.rpc && !allowsPurpose(leaf, 'clientAuth')) {
    // A single server dials nobody.
    const dials = !server.enabled || server.bootstrapExpect > 1;
    yield { isError: dials, message: lacks('clientAuth', 'connect to servers') };
  }
}

function* checkCiphers({ asymmetricKeyType }: KeyObject, { tls }: AgentConfig): Findings {
  const ciphers = opensslCiphers(tls.tlsCipherSuites);
  if (ciphers === '') return;
  const refusal = refusalOf({ ciphers });
  if (refusal !== undefined) {
    yield error(`tls.tls_cipher_suites: none of the suites can be used: ${refusal}`);
    return;
  }
  const isRsa = asymmetricKeyType?.startsWith('rsa') === true;
  const ofTls12 = ciphers.split(':').filter((name) => !name.startsWith('TLS_'));
  if (tls.tlsMinVersion === 'tls13' || ofTls12.length === 0) return;
  if (ofTls12.some((name) => name.includes('ECDSA') !== isRsa)) return;
  yield warning(
    `tls.tls_cipher_suites: no suite fits the ${isRsa ? 'RSA' : 'ECDSA'} key in ${tls.keyFile}, so only TLS 1.3 works`,
  );
}

/** OpenSSL's reason for refusing these options, such as a key that is too small. */
function refusalOf(options: SecureContextOptions): string | undefined {
  try {
    createSecureContext(options);
    return undefined;
  } catch (refusal) {
    return errorMessage(refusal).replace(/^.*::/, '');
  }
}
