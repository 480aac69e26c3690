import type { NodeListStub } from '@steppe/api';
import { shellWord } from '@steppe/command-line';
import { decodeNodeNotices } from '@steppe/domain/internal';
import { isConnected, nodeConditions } from '../conditions/node-conditions.js';
import { hasLeft } from '../facts/region-facts.js';
import { nodeSubject, REGION } from '../subject.js';
import { given, quoting, withRemedies, type Check, type Diagnosis } from './check.js';

type Problem<Kind extends string> = Pick<Diagnosis<Kind>, 'kind' | 'severity' | 'cause' | 'causeWithOutput' | 'part'>;

export const START_AGENT =
  "Run `steppe-worker start` on the node's machine; if that fails, `steppe-worker doctor` there says why. The program steppe has both commands too.";

const DOWN = {
  none: 'Run `steppe join-token create -role=client`, and then `steppe-worker join ADDRESS TOKEN` on a new machine.',
  stopped: `${START_AGENT} If the machine is gone for good, run \`steppe node evict NODE_ID\`.`,
  left: '`steppe-worker start` on its machine brings it back, unless its data was deleted. The servers forget it after node_gc_threshold. To remove it now and end its access, run `steppe node evict NODE_ID`.',
  replaced:
    'If its machine was wiped or replaced, remove the old node with `steppe node evict NODE_ID`. Otherwise two machines have this name: start the agent of this one.',
};
const ELIGIBILITY = {
  draining: 'Wait for the drain, or end it with `steppe node drain -disable NODE_ID`.',
  ineligible: 'When it is back in service, run `steppe node eligibility -enable NODE_ID`.',
};
const RESOURCES = {
  pressure:
    "Free space on the disk of its allocations. To clean the volume of an app, run `steppe app run 'rm PATH'` in its project, which works on a full node. Delete files of other volumes on the machine, or stop the largest allocation; `steppe node status NODE_ID` shows their jobs. The node resumes by itself.",
  initializing:
    '`steppe node status -verbose NODE_ID` and the log of its agent show what it waits for. Restart the agent if you change its configuration.',
  exhausted:
    'Enable the fingerprinter in client.options, lower client.reserved or free space. Then restart its agent, which measures the machine again.',
};
const DISKS = {
  copied: 'Turn the copy off, or run `steppe-worker join -new-machine ADDRESS TOKEN` on it.',
  'held-volume':
    'If the command has ended, repeat it. To let a job continue with the files that its volumes have, run `steppe backups restore -cancel JOB`.',
  kept: "The log of its agent names the directories. Copy what you need, and remove them with `steppe operator api -X PUT '/v1/client/gc?node_id='NODE_ID`.",
  'missing-volume':
    'The log of its agent names the paths. Mount their disk or restore them from a backup, or, to continue without the data, create empty directories, or any file in a mount point. The node notices that by itself.',
};
const DRIVERS = {
  unhealthy: 'Repair what the driver needs, such as its container engine. The node notices that by itself.',
};

/** Returns a function that finds the ready node which has joined under the name of an absent one. */
export function successorFinder(nodes: readonly NodeListStub[]): (node: NodeListStub) => NodeListStub | undefined {
  const ready = nodes.filter(({ Status }) => Status === 'ready').toSorted((a, b) => a.CreateIndex - b.CreateIndex);
  const newest = new Map(ready.map((node) => [node.Name, node]));
  return (node) => {
    const other = newest.get(node.Name);
    if (other === undefined || isConnected(node)) return undefined;
    // Names need not be unique: a node that ran beside this one, at another address, is another machine.
    return other.CreateIndex > (other.Address === node.Address ? node.CreateIndex : node.ModifyIndex)
      ? other
      : undefined;
  };
}

const findingOf = <Kind extends string>(node: NodeListStub, problem: Problem<Kind>): Diagnosis<Kind> => ({
  ...problem,
  subject: nodeSubject(node),
  values: { NODE_ID: shellWord(node.ID) },
});

const connectedNodeCheck = <Kind extends string>(
  id: string,
  remedies: Readonly<Record<Kind, string>>,
  judge: (node: NodeListStub) => readonly Problem<Kind>[],
): Check =>
  withRemedies(id, remedies, ({ region }) =>
    given(region.nodes, (nodes) =>
      nodes.filter(isConnected).flatMap((node) => judge(node).map((problem) => findingOf(node, problem))),
    ),
  );

function downFindings(nodes: readonly NodeListStub[]): readonly Diagnosis<keyof typeof DOWN>[] {
  if (nodes.length === 0)
    return [{ kind: 'none', severity: 'info', subject: REGION, cause: 'It has no nodes, so no job can run' }];
  const isOutage = !nodes.some(isConnected);
  const successorOf = successorFinder(nodes);
  const problemOf = (node: NodeListStub, cause: string): Problem<keyof typeof DOWN> => {
    if (hasLeft(node)) return { kind: 'left', severity: 'info', cause: 'It has left the cluster' };
    const successor = successorOf(node);
    if (successor !== undefined) {
      const replaced = `It is ${node.Status}, and the newer ${nodeSubject(successor).label} is ready under its name`;
      return { kind: 'replaced', severity: 'warning', cause: replaced };
    }
    return isOutage
      ? { kind: 'stopped', severity: 'critical', cause: `${cause}, and no other node is ready` }
      : { kind: 'stopped', severity: 'warning', cause };
  };
  return nodes.flatMap((node) =>
    nodeConditions(node)
      .filter(({ kind }) => kind === 'lost')
      .map(({ cause }) => findingOf(node, problemOf(node, cause))),
  );
}

const eligibilityProblems = (node: NodeListStub): readonly Problem<keyof typeof ELIGIBILITY>[] =>
  nodeConditions(node).flatMap(({ kind, cause }): readonly Problem<keyof typeof ELIGIBILITY>[] => {
    if (kind === 'draining') return [{ kind, severity: 'warning', cause }];
    return kind === 'ineligible' ? [{ kind, severity: 'info', cause }] : [];
  });

function resourceProblems(node: NodeListStub): readonly Problem<keyof typeof RESOURCES>[] {
  const { Status, StatusDescription, NodeResources: all, ReservedResources: reserved } = node;
  if (decodeNodeNotices(StatusDescription).some(({ kind }) => kind === 'pressure'))
    return [{ kind: 'pressure', severity: 'warning', cause: `It gets no new allocations. ${StatusDescription}` }];
  if (Status === 'initializing') {
    const cause = nodeConditions(node).find(({ kind }) => kind === 'initializing')?.cause;
    return [
      { kind: Status, severity: cause === undefined ? 'info' : 'warning', cause: cause ?? 'It is still initializing' },
    ];
  }
  const offered = {
    CPU: (all?.Cpu.CpuShares ?? 0) - (reserved?.Cpu.CpuShares ?? 0),
    memory: (all?.Memory.MemoryMB ?? 0) - (reserved?.Memory.MemoryMB ?? 0),
    'disk space': (all?.Disk.DiskMB ?? 0) - (reserved?.Disk.DiskMB ?? 0),
  };
  const lacking = Object.entries(offered).flatMap(([name, amount]) => (amount > 0 ? [] : name));
  if (lacking.length === 0) return [];
  return [{ kind: 'exhausted', severity: 'warning', cause: `It offers no ${lacking.join(' and no ')}` }];
}

const diskProblems = ({ StatusDescription }: NodeListStub): readonly Problem<keyof typeof DISKS>[] =>
  decodeNodeNotices(StatusDescription).flatMap(({ kind, text: cause }): readonly Problem<keyof typeof DISKS>[] => {
    if (kind === 'copied' || kind === 'missing-volume' || kind === 'held-volume')
      return [{ kind, severity: 'warning', cause }];
    return kind === 'kept' ? [{ kind, severity: 'info', cause }] : [];
  });

const driverProblems = (node: NodeListStub): readonly Problem<keyof typeof DRIVERS>[] =>
  nodeConditions(node)
    .filter(({ kind }) => kind === 'driver')
    .map(({ cause, driver = '', output = '' }) => ({
      kind: 'unhealthy',
      part: driver,
      severity: 'warning',
      ...quoting(cause, output),
    }));

export const NODE_CHECKS: readonly Check[] = [
  withRemedies('nodes.down', DOWN, ({ region }) => given(region.nodes, downFindings)),
  connectedNodeCheck('nodes.draining', ELIGIBILITY, eligibilityProblems),
  connectedNodeCheck('nodes.resources', RESOURCES, resourceProblems),
  connectedNodeCheck('nodes.disks', DISKS, diskProblems),
  connectedNodeCheck('nodes.drivers', DRIVERS, driverProblems),
];
