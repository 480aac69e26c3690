import type { AgentRole } from '@steppe/certificates/internal';
import { certificatesIn, issuerIn, openCa } from '@steppe/certificates/internal';
import { createPrivateKey } from 'node:crypto';
import type { Endpoint } from '../plan/endpoint.js';
import { parseEndpoint } from '../plan/endpoint.js';
import { isCertificateTtl } from '../plan/settings.js';

/** What a server gives to a joining machine. All of it is safe to write into a configuration. */
export interface Enrollment {
  readonly certificate: string;
  readonly ca: string;
  readonly datacenter: string;
  readonly hasAcls: boolean;
  readonly servers: readonly { readonly rpc: Endpoint; readonly gossip: Endpoint }[];
  readonly introductionToken: string | undefined;
  /** The pool that the introduction is for. */
  readonly nodePool: string;
  readonly ofServer?: {
    /** The primary one is first. */
    readonly gossipKeys: readonly string[];
    /** Empty if the region has none. */
    readonly stateSecret: string;
    readonly caKey: string;
    readonly certificateTtl: string;
    /** `client_introduction.enforcement`, which must be the same on all servers. */
    readonly enforcement: string;
    /** Whether the region keeps its state on one server, so that no other can join. */
    readonly isSingleServer: boolean;
  };
}

interface Expected {
  readonly role: AgentRole;
  readonly region: string;
  /** The private key of the request. */
  readonly key: string;
}

type Fields = Readonly<Record<string, unknown>>;

const invalid = (field: string): Error => new Error(`the reply of the server has an invalid ${field}`);

function text(fields: Fields, field: string, isValid: (value: string) => boolean = () => true): string {
  const value = fields[field];
  if (typeof value !== 'string' || !isValid(value)) throw invalid(field);
  return value;
}

function list(fields: Fields, field: string): readonly unknown[] {
  const value = fields[field];
  if (!Array.isArray(value)) throw invalid(field);
  return value;
}

function endpoint(server: unknown, field: string): Endpoint {
  const parsed = parseEndpoint(text(Object(server) as Fields, field));
  if (parsed === undefined) throw invalid(field);
  return parsed;
}

/** @throws an `Error` that names the invalid field, but not its value */
export function decodeEnrollment(fields: Fields, { role, region, key }: Expected): Enrollment {
  text(fields, 'Role', (value) => value === role);
  text(fields, 'Region', (value) => value === region);
  const ca = certificatesIn(text(fields, 'CA')).join('');
  const certificate = text(fields, 'Certificate', (value) => {
    const [own] = certificatesIn(value);
    const isOurs = own?.checkPrivateKey(createPrivateKey(key)) === true;
    return isOurs && own.checkHost(`${role}.${region}.nomad`) !== undefined && issuerIn(ca, value) !== undefined;
  });
  const servers = list(fields, 'Servers').map((server) => ({
    rpc: endpoint(server, 'RPCAddress'),
    gossip: endpoint(server, 'GossipAddress'),
  }));
  if (servers.length === 0) throw invalid('Servers');
  if (typeof fields['ACLEnabled'] !== 'boolean') throw invalid('ACLEnabled');
  const hasToken = (fields['IntroductionToken'] ?? '') !== '';
  return {
    certificate,
    ca,
    datacenter: text(fields, 'Datacenter', (value) => /^[^\p{C}"\\${}*]{1,128}$/u.test(value)),
    hasAcls: fields['ACLEnabled'],
    servers,
    introductionToken: hasToken ? text(fields, 'IntroductionToken', (value) => /^[\w.-]+$/.test(value)) : undefined,
    nodePool: hasToken ? text(fields, 'NodePool', (value) => /^[\w-]{1,128}$/.test(value)) : 'default',
    ...(role === 'server' && { ofServer: serverSecrets(fields, ca) }),
  };
}

function serverSecrets(fields: Fields, ca: string): NonNullable<Enrollment['ofServer']> {
  const caKey = text(fields, 'CAKey');
  openCa({ certificate: ca, key: caKey });
  return {
    gossipKeys: list(fields, 'GossipKeys').map((GossipKeys) =>
      text({ GossipKeys }, 'GossipKeys', (value) => /^[A-Za-z\d+/]{22,43}={0,2}$/.test(value)),
    ),
    stateSecret: text(fields, 'StateSecret'),
    caKey,
    certificateTtl: text(fields, 'CertificateTTL', isCertificateTtl),
    enforcement: text(fields, 'IntroductionEnforcement', (value) => ['none', 'warn', 'strict'].includes(value)),
    isSingleServer: fields['SingleServer'] === true,
  };
}
