import type { DriverNetwork } from '../drivers/alloc-context.js';
import type { CurrentAllocation, Variables } from '../hooks/allocation-hook.js';
import type { GroupInput } from './alloc-variables.js';
import { groupScope } from './group-scope.js';
import type { Resolve } from './references.js';
import { interpolateSetting, nodeReferences, scopeOf } from './scope.js';
import { processVariables } from './variable-names.js';

export interface HookInterpolationDeps {
  readonly current: () => CurrentAllocation;
  /** Address of the group in its own network; empty without one. */
  readonly groupAddress: () => string;
  readonly groupInterface?: () => string | undefined;
  /** The latest environment of a task. */
  readonly environment: (task: string) => Variables;
  /** Must not change. */
  readonly placement?: () => Pick<GroupInput, 'allocDir' | 'parentCgroup'>;
}

/** Interpolates the settings that the hooks of one allocation read. */
export class HookInterpolation {
  readonly #deps: HookInterpolationDeps;
  /** Cached with its inputs, because every setting of the group's services is interpolated with it. */
  #group: { readonly inputs: readonly unknown[]; readonly scope: Resolve } | undefined;
  readonly #mapped = new WeakMap<DriverNetwork, { readonly environment: Variables; readonly variables: Variables }>();

  constructor(deps: HookInterpolationDeps) {
    this.#deps = deps;
  }

  forGroup(text: string): string {
    const current = this.#deps.current();
    const groupAddress = this.#deps.groupAddress();
    const inputs = [current.allocation, current.job, current.node.attributes, current.node.meta, groupAddress];
    if (this.#group?.inputs.every((input, n) => input === inputs[n]) !== true) {
      const groupInterface = this.#deps.groupInterface?.();
      this.#group = {
        inputs,
        scope: groupScope({ ...current, ...this.#deps.placement?.(), groupAddress, groupInterface }),
      };
    }
    return interpolateSetting(text, this.#group.scope);
  }

  /** @param network - of the running task, whose `port_map` replaces the ports of the node in `NOMAD_PORT_…` */
  forTask(task: string, text: string, network?: DriverNetwork): string {
    const environment = this.#deps.environment(task);
    const variables = network === undefined ? environment : this.#withMappedPorts(environment, network);
    return interpolateSetting(text, scopeOf(this.#deps.current(), variables));
  }

  references(): Variables {
    return nodeReferences(this.#deps.current());
  }

  #withMappedPorts(environment: Variables, network: DriverNetwork): Variables {
    const known = this.#mapped.get(network);
    if (known?.environment === environment) return known.variables;
    const ports = Object.entries(network.ports).map(([label, port]) => [`NOMAD_PORT_${label}`, `${port}`] as const);
    const variables = { ...environment, ...processVariables(Object.fromEntries(ports)) };
    this.#mapped.set(network, { environment, variables });
    return variables;
  }
}
