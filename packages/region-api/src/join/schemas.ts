import { FLAG, listOf, named, objectOf, oneOf, orNull, TEXT, TIME } from '@steppe/http/schema';

const ROLE = oneOf('server', 'client');
const described = (description: string) => ({ ...TEXT, description });
const CSR = described('A certificate request in PEM. Only its public key is used.');
const CA = described('The trusted CAs, in PEM.');

const TOKEN = {
  CreateTime: TIME,
  Description: TEXT,
  ExpirationTime: TIME,
  ID: TEXT,
  NodePool: described('The pool that its clients are admitted to; empty for servers.'),
  RevokeTime: orNull(TIME),
  Role: ROLE,
  Status: oneOf('active', 'expired', 'revoked'),
};

export const JOIN_TOKEN = named('JoinToken', objectOf(TOKEN));

export const JOIN_TOKEN_REQUEST = named(
  'JoinTokenRequest',
  objectOf(
    { Role: ROLE },
    {
      Description: TEXT,
      NodePool: described('Only for clients. Default: `default`.'),
      TTL: described('A duration such as `30m`. Default: 1h for servers, 24h for clients.'),
    },
  ),
);

export const NEW_JOIN_TOKEN = named(
  'NewJoinToken',
  objectOf({
    ...TOKEN,
    Address: described('The HTTP address of a server through which machines can join.'),
    Token: described('The text of the token, which cannot be read again.'),
  }),
);

export const JOIN_CA = named('JoinCA', objectOf({ CA, Region: TEXT, Time: TIME, Version: TEXT }));

export const ENROLLMENT_REQUEST = named(
  'EnrollmentRequest',
  objectOf(
    { CSR, Name: TEXT, Role: ROLE, Token: TEXT },
    {
      Addresses: listOf(described('An IP address or DNS name of a server; ignored for clients.')),
      NodeID: described('Of a client that joins again, so that it can keep its name.'),
    },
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
      Servers: listOf(named('EnrollmentServer', objectOf({ GossipAddress: TEXT, Name: TEXT, RPCAddress: TEXT }))),
    },
    {
      CAKey: TEXT,
      CertificateTTL: TEXT,
      GossipKeys: listOf(TEXT),
      IntroductionToken: described('Admits a client with this name to the pool of the join token.'),
      IntroductionEnforcement: TEXT,
      NodePool: TEXT,
      SingleServer: FLAG,
      StateSecret: TEXT,
    },
  ),
);

export const RENEWAL_REQUEST = named('CertificateRenewalRequest', objectOf({ CSR, NodeID: TEXT, SecretID: TEXT }));

export const RENEWAL = named('CertificateRenewal', objectOf({ CA, Certificate: TEXT }));
