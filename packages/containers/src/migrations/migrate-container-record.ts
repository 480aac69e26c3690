import { readTaskDirRecord } from '@steppe/client/internal';
import { tryDecodeValue } from '@steppe/domain/decoding/internal';
import { basename, dirname } from 'node:path';
import { containerName } from '../request/names.js';
import { CONTAINER_RECORD, LOGS_RECORD, type ContainerStateFile } from '../tasks/container-state-file.js';

interface MigratedTask {
  readonly taskDir: string;
  readonly driver: string;
  /** The IDs of the task's containers that the agent's own records name. */
  readonly knownIds: readonly unknown[];
}

/**
 * Copies the record that 0.1.0 kept in the task's directory to the agent's directory, unless the agent already has one.
 * The job could have forged the record, so the container is looked up by name unless its ID is known.
 */
export function migrateContainerRecord(
  { taskDir, driver, knownIds }: MigratedTask,
  stateFile: ContainerStateFile,
): void {
  const claimed = tryDecodeValue(CONTAINER_RECORD, readTaskDirRecord(taskDir, `${driver}-container.json`));
  if (claimed === undefined || stateFile.read() !== undefined) return;
  const logs = tryDecodeValue(LOGS_RECORD, readTaskDirRecord(taskDir, `${driver}-logs.json`));
  if (logs !== undefined) stateFile.writeLogs(logs.containerId, logs);
  const name = containerName({ taskName: basename(taskDir), allocId: basename(dirname(taskDir)) });
  const byName = claimed.exit === undefined ? '' : name;
  const containerId = knownIds.includes(claimed.containerId) ? claimed.containerId : byName;
  stateFile.write({ ...claimed, name, containerId });
}
