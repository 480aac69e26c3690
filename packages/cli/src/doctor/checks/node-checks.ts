import type { NodeListStub } from '@steppe/api';
import { shellWord } from '@steppe/command-line';
import { DISK_PRESSURE_PREFIX } from '@steppe/domain/internal';
import { shorten } from '@steppe/values';
import { nodeSubject } from '../facts/region-facts.js';
import { given, type Check, type Finding } from './check.js';

type Problem = Pick<Finding, 'severity' | 'cause' | 'remedy'>;

/** A node chooses how many drivers it reports. */
const MAX_DRIVERS = 16;

const isConnected = ({ Status }: NodeListStub): boolean => Status === 'ready' || Status === 'initializing';

const findingOf = (node: NodeListStub, problem: Problem): Finding => ({
  ...problem,
  subject: nodeSubject(node),
  values: { NODE_ID: shellWord(node.ID) },
});

const ofConnected = (id: string, judge: (node: NodeListStub) => readonly Problem[]): Check => ({
  id,
  judge: ({ region }) =>
    given(region.nodes, (nodes) =>
      nodes.filter(isConnected).flatMap((node) => judge(node).map((problem) => findingOf(node, problem))),
    ),
});

function downFindings(nodes: readonly NodeListStub[]): readonly Finding[] {
  if (nodes.length === 0) {
    return [
      {
        severity: 'info',
        subject: 'the region',
        cause: 'It has no nodes, so no job can run',
        remedy: 'Add a client with `steppe join`.',
      },
    ];
  }
  const isOutage = !nodes.some(isConnected);
  return nodes
    .filter((node) => !isConnected(node))
    .map((node) =>
      findingOf(node, {
        severity: isOutage ? 'critical' : 'warning',
        cause: `It is ${node.Status}: its heartbeats have stopped${isOutage ? ', and no other node is ready' : ''}`,
        remedy:
          'Start its agent, and run `steppe doctor` there. If it is gone for good, run `steppe operator api -X POST /v1/node/NODE_ID/purge`.',
      }),
    );
}

function eligibilityProblems({ Drain, SchedulingEligibility }: NodeListStub): readonly Problem[] {
  if (Drain) {
    const remedy = 'Wait for the drain, or end it with `steppe node drain -disable NODE_ID`.';
    return [{ severity: 'warning', cause: 'It is draining', remedy }];
  }
  if (SchedulingEligibility === 'eligible') return [];
  const remedy = 'When it is back in service, run `steppe node eligibility -enable NODE_ID`.';
  return [{ severity: 'info', cause: 'It is ineligible, and gets no new allocations', remedy }];
}

function resourceProblems({
  Status,
  StatusDescription,
  NodeResources: all,
  ReservedResources: reserved,
}: NodeListStub): readonly Problem[] {
  if (StatusDescription.startsWith(DISK_PRESSURE_PREFIX)) {
    const remedy =
      'Free space on the disk of its allocations, or stop the largest. `steppe node status NODE_ID` shows their jobs. The node resumes by itself.';
    return [{ severity: 'warning', cause: `It gets no new allocations. ${StatusDescription}`, remedy }];
  }
  if (Status === 'initializing') {
    const remedy = '`steppe node status -verbose NODE_ID` and the log of its agent show what it waits for.';
    return StatusDescription === ''
      ? [{ severity: 'info', cause: 'It is still initializing', remedy }]
      : [{ severity: 'warning', cause: `It gets no allocations: ${StatusDescription}`, remedy }];
  }
  const offered = {
    CPU: (all?.Cpu.CpuShares ?? 0) - (reserved?.Cpu.CpuShares ?? 0),
    memory: (all?.Memory.MemoryMB ?? 0) - (reserved?.Memory.MemoryMB ?? 0),
    'disk space': (all?.Disk.DiskMB ?? 0) - (reserved?.Disk.DiskMB ?? 0),
  };
  const lacking = Object.entries(offered).flatMap(([name, amount]) => (amount > 0 ? [] : name));
  if (lacking.length === 0) return [];
  const remedy = 'Lower client.reserved or free space, and restart its agent, which measures the machine again.';
  return [{ severity: 'warning', cause: `It offers no ${lacking.join(' and no ')}`, remedy }];
}

const driverProblems = ({ Drivers }: NodeListStub): readonly Problem[] =>
  Object.entries(Drivers ?? {})
    .filter(([, { Detected, Healthy }]) => Detected && !Healthy)
    .slice(0, MAX_DRIVERS)
    .map(([name, { HealthDescription }]) => ({
      severity: 'warning',
      cause: `Its driver ${shorten(name)} is unhealthy: ${HealthDescription}`,
      remedy: 'Repair what the driver needs, such as its container engine. The node notices that by itself.',
    }));

export const NODE_CHECKS: readonly Check[] = [
  { id: 'nodes.down', judge: ({ region }) => given(region.nodes, downFindings) },
  ofConnected('nodes.draining', eligibilityProblems),
  ofConnected('nodes.resources', resourceProblems),
  ofConnected('nodes.drivers', driverProblems),
];
