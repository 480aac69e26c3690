import { privatePortsProblem } from '@steppe/domain/internal';
import type { AllocHookContext, AttachedHook } from '../../hooks/allocation-hook.js';
import { RUNNER_EVENTS } from '../../task-events.js';
import { privatePortsOf, type PrivatePorts } from './private-ports.js';

/** Closes the private ports of an allocation before its network and its tasks exist, or says why they are open. */
export function privatePortsHook(allocation: AllocHookContext, ports: PrivatePorts): AttachedHook | undefined {
  if (privatePortsOf(allocation.current(), true).length === 0) return undefined;
  const { id, isRestored } = allocation;
  const findProblem = (): string | undefined => privatePortsProblem(allocation.current().node.attributes);
  const coverGroup = async (): Promise<void> => {
    const { address, addressIpv6 } = allocation.network() ?? {};
    if (address) await ports.cover(allocation.current(), '', addressIpv6 ? [address, addressIpv6] : [address], {});
  };
  const update = (): void => {
    // An error can be ignored, because the filter retries by itself.
    if (findProblem() === undefined)
      void ports
        .update(allocation.current())
        .then(coverGroup)
        .catch(() => undefined);
  };
  const reportProblem = (problem: string | undefined): void => {
    const event = RUNNER_EVENTS.privatePorts(problem);
    for (const task of allocation.tasks()) {
      const last = task.state().events.findLast(({ type }) => type === event.type);
      if (last?.details['problem'] !== problem) task.note(event);
    }
  };
  return {
    setUp: async ({ signal }) => {
      // Running tasks mean that an update in place has put the allocation behind the ingress.
      if (!isRestored && allocation.tasks().some((task) => task.running() !== undefined)) return update();
      const problem = findProblem();
      if (problem === undefined) await ports.claim(allocation.current(), { isRestored, signal });
      // Without a claim, the node does not learn what the ingress serves.
      if (!signal.aborted && privatePortsOf(allocation.current(), false).length > 0) reportProblem(problem);
    },
    prepare: coverGroup,
    updated: update,
    forTask: (task) => ({
      started: async () => {
        const { address, ports: mapped = {} } = task.running()?.network ?? {};
        if (address) await ports.cover(allocation.current(), task.name, [address], mapped);
      },
    }),
    tearDown: () => ports.release(id),
  };
}
