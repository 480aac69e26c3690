import type { AgentConfig } from '@steppe/config';
import { decodeJson } from '@steppe/domain/decoding/internal';
import type { StallWatch } from '@steppe/profiling';
import type { Logger, Startable } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ringDirectory } from '../lifecycle/log-output.js';
import { STUCK_THREAD } from './stall-report.js';

/**
 * The file that holds the stack of a stuck agent, beside its stored log. It is `undefined` if the agent stores no log.
 */
export function stallFileOf(config: AgentConfig): string | undefined {
  const directory = ringDirectory(config);
  return directory && join(directory, 'stall.json');
}

interface EarlierStallDeps {
  readonly config: AgentConfig;
  readonly watch: Pick<StallWatch, 'addEarlier'>;
  readonly logger: Logger;
}

/** If the previous process has ended during a stall, adds that stall to the log and to the profile `block`. */
export const earlierStall = ({ config, watch, logger }: EarlierStallDeps): Startable => ({
  name: 'earlier stall',
  phase: 'storage',
  start: async () => {
    const file = stallFileOf(config);
    if (file === undefined || !existsSync(file)) return;
    try {
      const text = readFileSync(file, 'utf8');
      rmSync(file);
      watch.addEarlier(decodeJson(STUCK_THREAD, text));
    } catch (error) {
      logger.warn('the previous process was stalled, but its stack is unreadable', {
        file,
        error: errorMessage(error),
      });
    }
  },
  stop: async () => undefined,
});
