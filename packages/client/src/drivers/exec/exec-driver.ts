import type { DriverInfo } from '@steppe/domain';
import { DRIVER_SETTINGS } from '@steppe/domain/internal';
import { makeExecutable } from '../../alloc-fs/make-executable.js';
import { clientError } from '../../errors.js';
import { DriverConfig } from '../driver-config.js';
import type { RunningTask, TaskDriver, TaskStart } from '../task-driver.js';
import { findInRoot } from './find-in-root.js';
import { SandboxDriver } from './sandbox-driver.js';

/** Runs a command in a sandbox. A node has this driver only if it can isolate tasks completely. */
export class ExecDriver extends SandboxDriver implements TaskDriver {
  readonly name = 'exec';

  async fingerprint(): Promise<Omit<DriverInfo, 'updateTimeMs'>> {
    const problem = await this.findProblem();
    if (problem !== undefined) return { attributes: {}, detected: false, healthy: false, healthDescription: problem };
    const attributes = { 'driver.exec': '1', 'driver.exec.seccomp': await this.seccomp.detect() };
    return { attributes, detected: true, healthy: true, healthDescription: 'Healthy' };
  }

  async start(task: TaskStart): Promise<RunningTask> {
    const config = this.readConfig(task);
    const command = config.text('command');
    await this.requireSystem();
    return this.startInSandbox(task, this.readSystemView(), (root) => {
      const found = findInRoot(command, root);
      if (found === undefined) {
        throw clientError({ code: 'DRIVER_START_FAILED', task: task.taskName }, `file ${command} not found under path`);
      }
      if (found.source !== undefined) makeExecutable(task.taskFolder, found.source);
      return { command: found.path, args: config.texts('args'), env: task.env, heartbeatMs: 0 };
    });
  }

  protected readConfig({ config }: TaskStart): DriverConfig {
    return new DriverConfig(this.name, config, DRIVER_SETTINGS.exec);
  }
}
