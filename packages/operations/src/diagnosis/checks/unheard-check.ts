import { nodeConditions } from '../conditions/node-conditions.js';
import { valueOf } from '../facts/fact.js';
import { unconnectedNodeIds } from '../facts/region-facts.js';
import { nodeSubject } from '../subject.js';
import { given, withRemedies, type Check, type Diagnosis } from './check.js';

const REMEDIES = {
  silent:
    'A running agent reconnects within a minute. Otherwise run `steppe start` on its machine, with steppe or steppe-worker. If the servers have moved, run `steppe join ADDRESS TOKEN` there.',
};

const UNCONNECTED = 'It is connected to no server, so its tasks may not be running';

/** Finds nodes that still have the status `ready`, although nothing shows that they run. */
export const UNHEARD_CHECK: Check = withRemedies('nodes.unheard', REMEDIES, ({ region }) => {
  if (valueOf(region.leader)?.address === '') return [{ reason: 'the region has no leader' }];
  // A lost connection shows sooner than an overdue heartbeat.
  const unconnected = unconnectedNodeIds(region.agents);
  return given(region.nodes, (nodes) =>
    nodes.flatMap((node): readonly Diagnosis<keyof typeof REMEDIES>[] => {
      const unheard = nodeConditions(node).find(({ kind }) => kind === 'unheard');
      if (unheard === undefined && !(node.Status === 'ready' && unconnected.has(node.ID))) return [];
      return [
        { kind: 'silent', severity: 'warning', subject: nodeSubject(node), cause: unheard?.cause ?? UNCONNECTED },
      ];
    }),
  );
});
