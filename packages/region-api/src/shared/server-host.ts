import type { AgentHost } from '@steppe/agent-core';
import type { ParserThreadPort, SchedulerThreadPort } from '@steppe/region';

/** The host of an agent, with the threads that only servers start. */
export interface ServerHost extends AgentHost {
  /** Starts a thread for schedulers. Without it, they run on the event loop. */
  readonly spawnSchedulerThread?: () => SchedulerThreadPort;
  /** Starts a thread that parses job files. Without it, they are parsed on the event loop. */
  readonly spawnParserThread?: () => ParserThreadPort;
}
