import { MEMBER_JSON, MEMBER_STATUS } from '@steppe/domain/internal';
import { INTEGER, listOf, mapOf, named, NANOSECONDS, objectOf, oneOf, orNull, TEXT, TIME } from '@steppe/http/schema';

export const MEMBERS = named(
  'ServerMembers',
  objectOf({ Members: listOf(MEMBER_JSON), ServerDC: TEXT, ServerName: TEXT, ServerRegion: TEXT }),
);

export const GOSSIP = named(
  'GossipState',
  objectOf({
    HealthScore: INTEGER,
    Members: listOf(
      objectOf({
        Name: TEXT,
        RTT: orNull(NANOSECONDS),
        Status: MEMBER_STATUS,
        Suspicions: listOf(
          objectOf({
            Accusers: listOf(objectOf({ At: TIME, Name: TEXT })),
            EndedAt: orNull(TIME),
            Incarnation: INTEGER,
            Outcome: oneOf('pending', 'refuted', 'died'),
            Since: TIME,
          }),
        ),
      }),
    ),
  }),
);

export const JOINED = named('JoinResponse', objectOf({ error: TEXT, num_joined: INTEGER, warning: TEXT }));

export const KEYRING = named(
  'KeyringResponse',
  objectOf(
    { Keys: mapOf(INTEGER), Messages: mapOf(TEXT), NumNodes: INTEGER },
    { PrimaryKeys: { ...mapOf(INTEGER), description: 'Number of members that encrypt with each key.' } },
  ),
);
export const KEYRING_REQUEST = named(
  'KeyringRequest',
  objectOf(
    {},
    { Key: { type: 'string', contentEncoding: 'base64', description: 'A key of 16, 24 or 32 bytes, in base64.' } },
  ),
);
