import { FLAG, INTEGER, listOf, named, objectOf, oneOf, TEXT, TIME } from '@steppe/http/schema';

export const REGION_HEALTH = named(
  'OperatorHealthReply',
  objectOf(
    {
      FailureTolerance: INTEGER,
      Healthy: FLAG,
      Leader: TEXT,
      Servers: listOf(
        named(
          'ServerHealth',
          objectOf(
            {
              Address: TEXT,
              Healthy: FLAG,
              ID: TEXT,
              LastContact: { type: 'string', description: 'A duration such as `12.5ms`.' },
              LastIndex: INTEGER,
              LastTerm: INTEGER,
              Leader: FLAG,
              Name: TEXT,
              SerfStatus: oneOf('none', 'alive', 'leaving', 'left', 'failed'),
              StableSince: TIME,
              Version: TEXT,
              Voter: FLAG,
            },
            {
              ClockOffset: {
                type: 'string',
                description: 'How far its clock is ahead of the majority, or else of the leader, such as `-3ms`.',
              },
            },
          ),
        ),
      ),
      Voters: listOf(TEXT),
    },
    { ClockWarnings: listOf(TEXT) },
  ),
);

export const STORAGE_SERVERS = named(
  'RaftConfiguration',
  objectOf({
    Index: INTEGER,
    Servers: listOf(
      named(
        'RaftServer',
        objectOf({ Address: TEXT, ID: TEXT, Leader: FLAG, Node: TEXT, RaftProtocol: TEXT, Voter: FLAG }),
      ),
    ),
  }),
);

const SERVER = objectOf({ Address: TEXT, ID: TEXT });
export const LEADERSHIP_MOVED = named(
  'LeadershipTransferResponse',
  objectOf({ Err: { type: 'null' }, From: SERVER, Noop: FLAG, To: SERVER }),
);
