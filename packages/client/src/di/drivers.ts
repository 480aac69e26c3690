import { Clock, namedLogger, optional, provide } from '@steppe/runtime/di';
import type { Bind } from 'inversify';
import { TaskCgroups as TaskCgroupsImpl } from '../cgroups/task-cgroups.js';
import { ExecDriver as ExecDriverImpl } from '../drivers/exec/exec-driver.js';
import { execOptions } from '../drivers/exec/exec-options.js';
import { JavaDriver as JavaDriverImpl } from '../drivers/java/java-driver.js';
import { NodeDriver as NodeDriverImpl } from '../drivers/node-driver.js';
import { RawExecDriver as RawExecDriverImpl } from '../drivers/raw-exec-driver.js';
import { JavaOptions } from './java-options.js';
import {
  ClientRuntimeOptions,
  DefaultExecDriver,
  DefaultJavaDriver,
  DefaultNodeDriver,
  DefaultRawExecDriver,
  ExecDriver,
  ExecOptions,
  JavaDriver,
  NodeDriver,
  NodeDriverOptions,
  RawExecDriver,
  RawExecOptions,
  TaskCgroups,
  TaskDriver,
} from './tokens.js';

/** Binds the built-in task drivers. */
export function bindDrivers(bind: Bind): void {
  provide(
    bind(TaskCgroups),
    { options: ClientRuntimeOptions, logger: namedLogger('client') },
    ({ options, logger }) =>
      new TaskCgroupsImpl({ parent: options.cgroupParent, pidsLimits: options.pidsLimits }, { logger }),
  );
  const shared = { cgroups: TaskCgroups, clock: Clock };
  provide(
    bind(DefaultRawExecDriver),
    { options: RawExecOptions, ...shared },
    ({ options, ...deps }) => new RawExecDriverImpl(options, deps),
  );
  provide(
    bind(DefaultNodeDriver),
    { options: optional(NodeDriverOptions), sandbox: optional(ExecOptions), ...shared },
    (deps) => new NodeDriverImpl(deps),
  );
  provide(
    bind(DefaultExecDriver),
    { options: optional(ExecOptions), ...shared },
    ({ options = execOptions(), ...deps }) => new ExecDriverImpl(options, deps),
  );
  provide(
    bind(DefaultJavaDriver),
    { options: optional(JavaOptions), exec: optional(ExecOptions), ...shared },
    ({ options, exec, ...deps }) => new JavaDriverImpl(options ?? exec ?? execOptions(), deps),
  );
  bind(JavaDriver).toService(DefaultJavaDriver);
  bind(ExecDriver).toService(DefaultExecDriver);
  bind(RawExecDriver).toService(DefaultRawExecDriver);
  bind(NodeDriver).toService(DefaultNodeDriver);
  for (const driver of [RawExecDriver, NodeDriver, ExecDriver, JavaDriver]) bind(TaskDriver).toService(driver);
}
