import { privatePortsProblem } from '@steppe/domain/internal';
import type { AllocHookContext, AttachedHook } from '../../hooks/allocation-hook.js';
import { RUNNER_EVENTS } from '../../task-events.js';
import { privatePortsOf, type PrivatePorts } from './private-ports.js';

const EARLIER_SERVERS = 'its servers are older than 0.6.0, or an extension has replaced its link to them';

/** Closes the private ports of an allocation before its network and its tasks exist, or says why they are open. */
export function privatePortsHook(allocation: AllocHookContext, ports: PrivatePorts): AttachedHook | undefined {
  if (privatePortsOf(allocation.current()).length === 0) return undefined;
  const { id, isRestored } = allocation;
  let unlisten: (() => void) | undefined;
  const tell = (problem: string | undefined): void => {
    const event = RUNNER_EVENTS.privatePorts(problem);
    for (const task of allocation.tasks()) {
      const last = task.state().events.findLast(({ type }) => type === event.type);
      if (last?.details['problem'] !== problem) task.note(event);
    }
  };
  const tellOfServers = (): void => tell(ports.lacksAddresses ? EARLIER_SERVERS : undefined);
  return {
    setUp: async ({ signal }) => {
      const problem = privatePortsProblem(allocation.current().node.attributes);
      if (problem !== undefined) return tell(problem);
      await ports.claim(allocation.current(), { isRestored, signal });
      if (signal.aborted) return;
      unlisten ??= ports.onDidAdmit(tellOfServers);
      // After a restart of the agent, the servers may only be slow.
      if (!isRestored || !ports.lacksAddresses) tellOfServers();
    },
    tearDown: () => {
      unlisten?.();
      return ports.release(id);
    },
    release: () => unlisten?.(),
  };
}
