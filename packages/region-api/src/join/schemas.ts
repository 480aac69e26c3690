import {
  computed,
  described,
  encoderOf,
  field,
  optionalField,
  outerEndpoint,
  sharedFields,
} from '@steppe/domain/internal';
import type { ServerMember } from '@steppe/gossip';
import { FLAG, listOf, named, objectOf, oneOf, orNull, TEXT, TIME } from '@steppe/http/schema';
import type { JoinTokens } from '@steppe/region/internal';
import type { Unindexed } from '@steppe/state';
import type { JoinToken } from '@steppe/state/internal';
import { joinHostPort } from '@steppe/values/internal';

const ROLE = oneOf('server', 'client');
const POOL = described(TEXT, 'The pool that its clients are admitted to; empty for servers.');
const FIXED = described(TEXT, 'The value that the clients of the join token must have; absent for any.');
const CSR = described(TEXT, 'A certificate request in PEM. Only its public key is used.');
const CA = described(TEXT, 'The trusted CAs, in PEM.');

type ShownToken = Unindexed<JoinToken> & { readonly status: ReturnType<JoinTokens['statusOf']> };

const TOKEN = sharedFields<ShownToken>()({
  CreateTime: field(TIME, (token) => token.createdAtMs),
  Datacenter: optionalField(FIXED, (token) => token.datacenter || undefined),
  Description: field(TEXT, (token) => token.description),
  ExpirationTime: field(TIME, (token) => token.expiresAtMs),
  ID: field(TEXT, (token) => token.id),
  NodeClass: optionalField(FIXED, (token) => token.nodeClass || undefined),
  NodePool: field(POOL, (token) => token.nodePool),
  RevokeTime: field(orNull(TIME), (token) => (token.revokedAtMs > 0 ? token.revokedAtMs : null)),
  Role: field(ROLE, (token) => token.role),
  Status: field(oneOf('active', 'expired', 'revoked'), (token) => token.status),
});

export const JOIN_TOKEN = computed<ShownToken & { readonly nodes: readonly string[] | undefined }>('JoinToken')({
  ...TOKEN,
  Nodes: optionalField(
    listOf(described(TEXT, 'In lists: the name of a registered node that the token has admitted.')),
    (token) => token.nodes,
  ),
});
export const encodeJoinToken = encoderOf(JOIN_TOKEN);

export const JOIN_TOKEN_REQUEST = named(
  'JoinTokenRequest',
  objectOf(
    { Role: ROLE },
    {
      Datacenter: FIXED,
      Description: TEXT,
      NodeClass: FIXED,
      NodePool: described(TEXT, 'Only for clients. Default: `default`.'),
      TTL: described(TEXT, 'A duration such as `30m`. Default: 1h for servers, 24h for clients.'),
    },
  ),
);

type NewToken = ShownToken & {
  readonly address: string;
  readonly outerAddress: string | undefined;
  readonly text: string;
};

export const NEW_JOIN_TOKEN = computed<NewToken>('NewJoinToken')({
  ...TOKEN,
  Address: field(
    described(TEXT, 'The HTTP address of a server through which machines can join.'),
    (token) => token.address,
  ),
  OuterAddress: optionalField(
    described(TEXT, 'The same for machines outside its network, if that differs.'),
    (token) => token.outerAddress,
  ),
  Token: field(described(TEXT, 'The text of the token, which cannot be read again.'), (token) => token.text),
});
export const encodeNewJoinToken = encoderOf(NEW_JOIN_TOKEN);

export const JOIN_CA = named(
  'JoinCA',
  objectOf(
    { CA, Region: TEXT, Time: TIME, Version: TEXT },
    { SourceAddress: described(TEXT, 'The IP address from which the request has come.') },
  ),
);

export const ENROLLMENT_REQUEST = named(
  'EnrollmentRequest',
  objectOf(
    { CSR, Name: TEXT, Role: ROLE, Token: TEXT },
    {
      Addresses: listOf(described(TEXT, 'An IP address or DNS name of a server; ignored for clients.')),
      NodeID: described(TEXT, 'Of a client that joins again, so that it can keep its name.'),
    },
  ),
);

const ADDRESSES = sharedFields<ServerMember>()({
  GossipAddress: field(TEXT, ({ member }) => joinHostPort(member.address, member.port)),
  OuterRPCAddress: optionalField(TEXT, ({ clientAddress, member }) => outerEndpoint(clientAddress, member.tags)),
  RPCAddress: field(TEXT, ({ clientAddress }) => clientAddress),
});

const SERVER_ADDRESSES = computed<ServerMember>('ServerAddresses')(ADDRESSES);
export const encodeServerAddresses = encoderOf(SERVER_ADDRESSES);

const SERVER = computed<ServerMember>('EnrollmentServer')({
  ...ADDRESSES,
  Name: field(TEXT, ({ member }) => member.name),
});
export const encodeServer = encoderOf(SERVER);

export const JOIN_STATUS = named(
  'JoinStatus',
  objectOf(
    {
      AwaitsVote: described(FLAG, 'True for a server that does not count towards the quorum yet.'),
      EtcdClusterID: described(TEXT, 'Empty unless the servers run etcd themselves.'),
      Problem: described(TEXT, 'Empty for a ready and connected node, and for a healthy server.'),
      RegionID: TEXT,
      Servers: listOf(SERVER_ADDRESSES),
    },
    { HasLostState: described(FLAG, 'True if the region has lost the state in which its ACLs were bootstrapped.') },
  ),
);

export const ENROLLMENT = named(
  'Enrollment',
  objectOf(
    {
      ACLEnabled: FLAG,
      CA,
      Certificate: TEXT,
      Datacenter: TEXT,
      Region: TEXT,
      Role: ROLE,
      Servers: listOf(SERVER),
    },
    {
      CAKey: TEXT,
      CertificateTTL: TEXT,
      FixedDatacenter: FIXED,
      DNSNamespaces: listOf(TEXT),
      StrictNamespaces: FLAG,
      GossipKeys: listOf(TEXT),
      IntroductionToken: described(TEXT, 'Admits a client with this name to the pool of the join token.'),
      IntroductionEnforcement: TEXT,
      NodeClass: FIXED,
      NodePool: TEXT,
      RegionProof: described(TEXT, 'Shows a client that joins again that the region knows the secret of its node.'),
      SingleServer: FLAG,
      StateSecret: TEXT,
    },
  ),
);

export const RENEWAL_REQUEST = named('CertificateRenewalRequest', objectOf({ CSR, NodeID: TEXT, SecretID: TEXT }));

export const RENEWAL = named('CertificateRenewal', objectOf({ CA, Certificate: TEXT }));
