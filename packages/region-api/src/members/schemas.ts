import type { Member } from '@steppe/domain';
import {
  computed,
  described,
  encoderOf,
  field,
  MEMBER_JSON,
  MEMBER_STATUS,
  optionalField,
  withEncoder,
} from '@steppe/domain/internal';
import type { KeyringReply, SuspicionRecord } from '@steppe/gossip';
import { INTEGER, listOf, mapOf, named, NANOSECONDS, objectOf, oneOf, orNull, TEXT, TIME } from '@steppe/http/schema';
import { msToNanoseconds } from '@steppe/values';
import type { MembersView } from '../shared/cluster-view.js';

export const MEMBERS = computed<MembersView>('ServerMembers')({
  Members: field(listOf(MEMBER_JSON), (view) => view.members),
  ServerDC: field(TEXT, (view) => view.serverDatacenter),
  ServerName: field(TEXT, (view) => view.serverName),
  ServerRegion: field(TEXT, (view) => view.serverRegion),
});
export const encodeMembers = encoderOf(MEMBERS);

interface GossipMember extends Pick<Member, 'name' | 'status'> {
  readonly rttMs: number | undefined;
  readonly suspicions: readonly SuspicionRecord[];
}

const ISO_TIME = withEncoder(TIME, (ms: number) => new Date(ms).toISOString());

const ACCUSER = computed<SuspicionRecord['accusers'][number]>()({
  At: field(ISO_TIME, ({ at }) => at),
  Name: field(TEXT, ({ name }) => name),
});

const SUSPICION = computed<SuspicionRecord>()({
  Accusers: field(listOf(ACCUSER), (suspicion) => suspicion.accusers),
  EndedAt: field(orNull(ISO_TIME), (suspicion) => suspicion.endedAt),
  Incarnation: field(INTEGER, (suspicion) => suspicion.incarnation),
  Outcome: field(oneOf('pending', 'refuted', 'died'), (suspicion) => suspicion.outcome),
  Since: field(ISO_TIME, (suspicion) => suspicion.since),
});

const GOSSIP_MEMBER = computed<GossipMember>()({
  Name: field(TEXT, (member) => member.name),
  RTT: field(orNull(withEncoder(NANOSECONDS, msToNanoseconds)), (member) => member.rttMs),
  Status: field(MEMBER_STATUS, (member) => member.status),
  Suspicions: field(listOf(SUSPICION), (member) => member.suspicions),
});

export const GOSSIP = computed<{ readonly healthScore: number; readonly members: readonly GossipMember[] }>(
  'GossipState',
)({
  HealthScore: field(INTEGER, ({ healthScore }) => healthScore),
  Members: field(listOf(GOSSIP_MEMBER), ({ members }) => members),
});
export const encodeGossip = encoderOf(GOSSIP);

export const JOINED = named('JoinResponse', objectOf({ error: TEXT, num_joined: INTEGER, warning: TEXT }));

/** The keys are in plain text. */
export const KEYRING = computed<KeyringReply>('KeyringResponse')({
  Keys: field(mapOf(INTEGER), ({ keys }) => Object.fromEntries(keys)),
  Messages: field(mapOf(TEXT), ({ messages }) => Object.fromEntries(messages)),
  NumNodes: field(INTEGER, ({ numNodes }) => numNodes),
  // Differs from Nomad: lists also include the primary keys, which show the progress of a rotation.
  PrimaryKeys: optionalField(
    described(mapOf(INTEGER), 'Number of members that encrypt with each key.'),
    ({ primaryKeys }) => (primaryKeys.size === 0 ? undefined : Object.fromEntries(primaryKeys)),
  ),
});
export const encodeKeyring = encoderOf(KEYRING);

export const KEYRING_REQUEST = named(
  'KeyringRequest',
  objectOf(
    {},
    { Key: { type: 'string', contentEncoding: 'base64', description: 'A key of 16, 24 or 32 bytes, in base64.' } },
  ),
);
