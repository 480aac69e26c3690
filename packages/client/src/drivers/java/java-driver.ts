import type { DriverInfo } from '@steppe/domain';
import { DRIVER_SETTINGS } from '@steppe/domain/internal';
import { clientError } from '../../errors.js';
import { DriverConfig } from '../driver-config.js';
import { SandboxDriver } from '../exec/sandbox-driver.js';
import type { SystemView } from '../exec/system-view.js';
import type { RunningTask, TaskDriver, TaskStart } from '../task-driver.js';
import { JavaInstallation, withJavaHome } from './java-installation.js';

/** Runs a JAR or a class with the node's JVM, in the sandbox of `exec`. */
export class JavaDriver extends SandboxDriver implements TaskDriver {
  readonly name = 'java';
  readonly #installation = new JavaInstallation();

  async fingerprint(): Promise<Omit<DriverInfo, 'updateTimeMs'>> {
    await this.requireSystem();
    const java = (await this.findProblem()) ?? (await this.#locate());
    if (typeof java === 'string') return { attributes: {}, detected: false, healthy: false, healthDescription: java };
    const attributes = await this.#installation.readAttributes(java.program);
    return { attributes, detected: true, healthy: true, healthDescription: 'Healthy' };
  }

  async start(task: TaskStart): Promise<RunningTask> {
    const { javaArguments } = await import('./java-arguments.js');
    const args = javaArguments(this.readConfig(task), task);
    await this.requireSystem();
    const java = await this.#locate();
    if (typeof java === 'string') throw clientError({ code: 'DRIVER_START_FAILED', task: task.taskName }, java);
    return this.startInSandbox(task, java.system, () => ({
      command: java.program,
      args,
      env: task.env,
      heartbeatMs: 0,
    }));
  }

  protected readConfig({ config }: TaskStart): DriverConfig {
    return new DriverConfig(this.name, config, DRIVER_SETTINGS.java);
  }

  /** @returns the problem, if tasks have no JVM */
  async #locate(): Promise<{ readonly program: string; readonly system: SystemView } | string> {
    const program = await this.#installation.findProgram();
    if (program === undefined) return "Driver needs java on the agent's PATH";
    const system = withJavaHome(this.readSystemView(), program);
    return system.hasFile(program) ? { program, system } : `Driver needs ${program} in client.chroot_env`;
  }
}
