import { MEMBER_JSON } from '@steppe/domain/internal';
import { ANYTHING, FLAG, INTEGER, listOf, mapOf, named, objectOf, oneOf, TEXT, TIME } from '@steppe/http/schema';
import { LOG_LEVELS } from '@steppe/runtime';

export const AGENT_SELF = named(
  'AgentSelf',
  objectOf(
    { config: mapOf(ANYTHING), member: MEMBER_JSON, stats: mapOf(mapOf(TEXT)) },
    { extensions: listOf(objectOf({ Module: TEXT, Name: TEXT }, { Package: TEXT, Version: TEXT })) },
  ),
);

const HEALTH_OF_ROLE = named('AgentHealth', objectOf({ message: TEXT, ok: FLAG }, { code: TEXT }));
export const AGENT_HEALTH = named(
  'AgentHealthResponse',
  objectOf({}, { client: HEALTH_OF_ROLE, server: HEALTH_OF_ROLE }),
);

const HOST_DATA = named(
  'HostData',
  objectOf(
    {
      Disk: mapOf(objectOf({ DiskMB: INTEGER, UsedMB: INTEGER })),
      Environment: mapOf(TEXT),
      Hosts: TEXT,
      Network: listOf(mapOf(TEXT)),
      OS: TEXT,
      ResolvConf: TEXT,
    },
    { StuckMounts: listOf(TEXT) },
  ),
);
/** Without a target, only the data. */
export const HOST = { anyOf: [named('HostDataResponse', objectOf({ AgentID: TEXT, HostData: HOST_DATA })), HOST_DATA] };

export const LOG_LEVEL = oneOf(...LOG_LEVELS);
const SHOWN_LEVEL = oneOf(...LOG_LEVELS.map((level) => level.toUpperCase()));
export const LOG_SETTINGS = named(
  'AgentLogLevels',
  objectOf({ Level: SHOWN_LEVEL, Loggers: listOf(objectOf({ Expires: TIME, Level: SHOWN_LEVEL, Logger: TEXT })) }),
);
export const LOG_LEVEL_REQUEST = named(
  'AgentLogLevelRequest',
  objectOf(
    {},
    {
      Level: { ...LOG_LEVEL, description: 'New level. Without it, the level of the agent applies again.' },
      Logger: { type: 'string', description: 'Name of the logger. Default: all loggers.' },
      TTL: { type: 'string', description: 'How long the level applies, up to `24h`. Default: `10m`.' },
    },
  ),
);
