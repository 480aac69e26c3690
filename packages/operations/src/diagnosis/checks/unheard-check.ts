import { valueOf } from '../facts/fact.js';
import { nodeSubject, unconnectedIn } from '../facts/region-facts.js';
import { given, withRemedies, type Check, type Diagnosis } from './check.js';

const REMEDIES = {
  silent:
    'A running agent reconnects within a minute. Otherwise run `steppe start` on its machine, with steppe or steppe-worker. If the servers have moved, run `steppe join ADDRESS TOKEN` there.',
};

/** Nodes that are `ready` without evidence. */
export const UNHEARD_CHECK: Check = withRemedies('nodes.unheard', REMEDIES, ({ region }) => {
  // This shows sooner than an overdue heartbeat.
  const unconnected = unconnectedIn(region.agents);
  if (valueOf(region.leader)?.address === '') return [{ subject: '', reason: 'the region has no leader' }];
  return given(region.nodes, (nodes): readonly Diagnosis<keyof typeof REMEDIES>[] =>
    nodes
      .filter((node) => node.Unheard === true || (node.Status === 'ready' && unconnected.has(nodeSubject(node))))
      .map((node) => ({
        kind: 'silent',
        severity: 'warning',
        subject: nodeSubject(node),
        cause: `${node.Unheard === true ? 'This leader has not heard from it' : 'It is connected to no server'}, so its tasks may not be running`,
      })),
  );
});
