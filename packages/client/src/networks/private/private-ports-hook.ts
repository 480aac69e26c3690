import { privatePortsProblem } from '@steppe/domain/internal';
import type { AllocHookContext, AttachedHook } from '../../hooks/allocation-hook.js';
import { RUNNER_EVENTS } from '../../task-events.js';
import { privatePortsOf, type PrivatePorts } from './private-ports.js';

/** Closes the private ports of an allocation before its network and its tasks exist, or says why they are open. */
export function privatePortsHook(allocation: AllocHookContext, ports: PrivatePorts): AttachedHook | undefined {
  if (privatePortsOf(allocation.current()).length === 0) return undefined;
  const { id, isRestored } = allocation;
  const tell = (problem: string | undefined): void => {
    const event = RUNNER_EVENTS.privatePorts(problem);
    for (const task of allocation.tasks()) {
      const last = task.state().events.findLast(({ type }) => type === event.type);
      if (last?.details['problem'] !== problem) task.note(event);
    }
  };
  return {
    setUp: async ({ signal }) => {
      const problem = privatePortsProblem(allocation.current().node.attributes);
      if (problem !== undefined) return tell(problem);
      await ports.claim(allocation.current(), { isRestored, signal });
      if (!signal.aborted) tell(undefined);
    },
    tearDown: () => ports.release(id),
  };
}
