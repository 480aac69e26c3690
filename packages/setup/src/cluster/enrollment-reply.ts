import { certificatesIn, issuerIn, openCa, type AgentRole } from '@steppe/certificates/internal';
import { decodeValue, lenient } from '@steppe/domain/decoding/internal';
import { createPrivateKey } from 'node:crypto';
import * as v from 'valibot';
import { formatEndpoint, parseEndpoint, type Endpoint } from '../plan/endpoint.js';
import { isCertificateTtl } from '../plan/settings.js';

/** What a server gives to a joining machine. All of it is safe to write into a configuration. */
export interface Enrollment {
  readonly certificate: string;
  readonly ca: string;
  readonly datacenter: string;
  readonly hasAcls: boolean;
  /** The server's `dns.node_namespaces`. */
  readonly dnsNamespaces: string[];
  readonly servers: readonly { readonly rpc: Endpoint; readonly gossip: Endpoint; readonly outerRpc?: Endpoint }[];
  readonly introductionToken: string | undefined;
  /** The pool that the introduction is for. */
  readonly nodePool: string;
  /** Empty unless the join token fixes them. */
  readonly fixed: { readonly nodeClass: string; readonly datacenter: string };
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

const matching = (pattern: RegExp): v.GenericSchema<string> => v.pipe(v.string(), v.regex(pattern));
const ENDPOINT = v.nonOptional(
  v.pipe(
    v.string(),
    v.transform((text) => parseEndpoint(text)),
  ),
);

export const SERVERS = v.pipe(
  v.array(v.object({ RPCAddress: ENDPOINT, GossipAddress: ENDPOINT, OuterRPCAddress: v.optional(ENDPOINT) })),
  v.nonEmpty(),
  v.mapItems(({ RPCAddress, GossipAddress, OuterRPCAddress }) => ({
    rpc: RPCAddress,
    gossip: GossipAddress,
    ...(OuterRPCAddress && { outerRpc: OuterRPCAddress }),
  })),
);

/** The addresses for the configuration of an agent. */
export const serversOf = (role: AgentRole, { servers }: Pick<Enrollment, 'servers'>): readonly string[] =>
  servers.map(({ rpc, gossip }) => formatEndpoint(role === 'server' ? gossip : rpc));

const FIXED = v.nullish(matching(/^[\w.-]{0,128}$/), '');

export const DNS_NAMESPACES = v.nullish(v.array(matching(/^[a-z\d-]{1,128}$/i)), []);

const REPLY = v.object({
  Role: v.string(),
  Region: v.string(),
  CA: v.string(),
  Certificate: v.string(),
  Servers: SERVERS,
  ACLEnabled: v.boolean(),
  DNSNamespaces: DNS_NAMESPACES,
  Datacenter: matching(/^[^\p{C}"\\${}*]{1,128}$/u),
  FixedDatacenter: FIXED,
  NodeClass: FIXED,
  IntroductionToken: v.nullish(matching(/^[\w.-]*$/), ''),
});

/** Only a reply with an introduction token has it. */
const INTRODUCTION = v.object({ NodePool: matching(/^[\w-]{1,128}$/) });

/** Only a reply to a server has these. */
export const SERVER_SECRETS = v.object({
  CAKey: v.string(),
  GossipKeys: v.array(matching(/^[A-Za-z\d+/]{22,43}={0,2}$/)),
  StateSecret: v.string(),
  CertificateTTL: v.pipe(v.string(), v.check(isCertificateTtl)),
  IntroductionEnforcement: v.picklist(['none', 'warn', 'strict']),
  SingleServer: lenient.flag,
});

const describe = (keys: readonly string[]): string => `the reply of the server has an invalid ${keys.at(-1)}`;

/** @throws an `Error` that names the invalid field, but not its value */
export function decodeEnrollment(fields: object, expected: Expected): Enrollment {
  const reply = decodeValue(REPLY, fields, { describe });
  const ca = certificatesIn(reply.CA).join('');
  if (reply.Role !== expected.role) throw new Error(describe(['Role']));
  if (reply.Region !== expected.region) throw new Error(describe(['Region']));
  if (!isRequested(reply.Certificate, ca, expected)) throw new Error(describe(['Certificate']));
  return {
    certificate: reply.Certificate,
    ca,
    datacenter: reply.Datacenter,
    fixed: { nodeClass: reply.NodeClass, datacenter: reply.FixedDatacenter },
    hasAcls: reply.ACLEnabled,
    servers: reply.Servers,
    dnsNamespaces: reply.DNSNamespaces,
    introductionToken: reply.IntroductionToken || undefined,
    nodePool: reply.IntroductionToken === '' ? 'default' : decodeValue(INTRODUCTION, fields, { describe }).NodePool,
    ...(expected.role === 'server' && { ofServer: decodeServerSecrets(fields, ca) }),
  };
}

function isRequested(certificate: string, ca: string, { role, region, key }: Expected): boolean {
  const [own] = certificatesIn(certificate);
  const isOurs = own?.checkPrivateKey(createPrivateKey(key)) === true;
  return isOurs && own.checkHost(`${role}.${region}.nomad`) !== undefined && issuerIn(ca, certificate) !== undefined;
}

function decodeServerSecrets(fields: object, ca: string): NonNullable<Enrollment['ofServer']> {
  const secrets = decodeValue(SERVER_SECRETS, fields, { describe });
  openCa({ certificate: ca, key: secrets.CAKey });
  return {
    gossipKeys: secrets.GossipKeys,
    stateSecret: secrets.StateSecret,
    caKey: secrets.CAKey,
    certificateTtl: secrets.CertificateTTL,
    enforcement: secrets.IntroductionEnforcement,
    isSingleServer: secrets.SingleServer,
  };
}
