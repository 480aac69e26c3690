// How the safe defaults of this version affect an agent of an earlier version, and the tasks that it runs.
import { clientDir, decodeAllocRecord } from '@steppe/agent-core/internal';
import type { AgentConfig, LoadedConfig } from '@steppe/config';
import type { Job } from '@steppe/domain';
import { isTerminalAllocation } from '@steppe/domain/internal';
import { errorMessage } from '@steppe/values';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { AGENT_DEFAULTS } from '../defaults/agent-defaults.js';
import { describeDefault, appliesByDefault } from '../defaults/safe-default.js';
import { describeFailingJobs, TASK_DEFAULTS } from '../defaults/task-defaults.js';
import { listRecords } from '../operator/client-state.js';

export interface DefaultEffects {
  /** The reasons why running work would fail. */
  readonly obstacles: readonly string[];
  readonly changes: readonly string[];
}

const CHOICE = 'Write the setting with any value, also the default, to go on.';

/**
 * Finds the effects of the defaults that an agent's configuration does not override.
 * @param launched - the region's periodic and parameterized jobs, whose next run may be placed on any node
 */
export function findDefaultEffects(
  loaded: LoadedConfig,
  hasOtherRegions: boolean,
  launched: readonly Job[],
): DefaultEffects {
  const implicit = AGENT_DEFAULTS.filter((each) => appliesByDefault(each, loaded));
  const breaking = implicit.filter(
    ({ breaksAtOnce }) => breaksAtOnce === true || (breaksAtOnce !== undefined && hasOtherRegions),
  );
  return {
    obstacles: [
      ...breaking.map((each) => `${describeDefault(each)}. ${CHOICE}`),
      ...findFailingTasks(loaded, launched),
    ],
    changes: implicit.filter((each) => !breaking.includes(each)).map(describeDefault),
  };
}

function findFailingTasks(loaded: LoadedConfig, launched: readonly Job[]): readonly string[] {
  const implicit = TASK_DEFAULTS.filter((each) => appliesByDefault(each, loaded));
  try {
    const jobs = implicit.length === 0 ? [] : [...readRunningJobs(loaded.config), ...launched];
    return implicit.flatMap((each) => {
      const failing = describeFailingJobs(each, jobs);
      return failing === undefined ? [] : `${failing}. ${CHOICE}`;
    });
  } catch (error) {
    return [`Its tasks cannot be checked: ${errorMessage(error)}`];
  }
}

/** Reads the jobs of the running allocations from the agent's data directory, which needs no token. */
function readRunningJobs(config: AgentConfig): readonly Job[] {
  const records = join(clientDir(config) ?? '', 'allocs');
  // Unlike `existsSync`, this throws for a directory that the user may not enter.
  if (statSync(records, { throwIfNoEntry: false }) === undefined) return [];
  return listRecords(records).flatMap((path) => {
    const { allocation, job } = decodeAllocRecord(JSON.parse(readFileSync(path, 'utf8')));
    if (isTerminalAllocation(allocation)) return [];
    return { ...job, taskGroups: job.taskGroups.filter(({ name }) => name === allocation.taskGroup) };
  });
}
