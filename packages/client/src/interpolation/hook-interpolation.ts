import { portVariables } from '../allocs/port-variables.js';
import { interpolateForGroup, interpolateForTask, nodeReferences } from '../allocs/task-environment.js';
import type { CurrentAllocation, Variables } from '../hooks/allocation-hook.js';

export interface HookInterpolationDeps {
  readonly current: () => CurrentAllocation;
  /** Address of the group in its own network; empty without one. */
  readonly groupAddress: () => string;
  /** The latest environment of a task. */
  readonly environment: (task: string) => Variables;
}

/** Interpolates the settings that the hooks of one allocation read. */
export class HookInterpolation {
  readonly #deps: HookInterpolationDeps;
  /** Cached, because every setting of the group's services is interpolated with them. */
  #ports: { allocation: object; groupAddress: string; variables: Variables } | undefined;

  constructor(deps: HookInterpolationDeps) {
    this.#deps = deps;
  }

  forGroup(text: string): string {
    const current = this.#deps.current();
    const groupAddress = this.#deps.groupAddress();
    const { allocation } = current;
    if (this.#ports?.allocation !== allocation || this.#ports.groupAddress !== groupAddress) {
      this.#ports = { allocation, groupAddress, variables: portVariables(allocation, { task: '', groupAddress }) };
    }
    return interpolateForGroup(text, current, this.#ports.variables);
  }

  forTask(task: string, text: string): string {
    return interpolateForTask(text, this.#deps.current(), this.#deps.environment(task));
  }

  references(): Variables {
    const { node, job } = this.#deps.current();
    return nodeReferences(node, job);
  }
}
