import type { HostVolume, Job, Node, TaskGroup } from '@steppe/domain';
import {
  cniNetworkName,
  decodeNodeNotices,
  PRIVATE_PORTS_META,
  privatePortsProblem,
  volumeName,
  type Constraint,
  type PlacementCause,
  type VolumeRequest,
} from '@steppe/domain/internal';
import { groupBy } from '@steppe/values/internal';
import { isObstacleReason } from '../csi/obstacle-reason.js';
import { constraintText } from '../feasibility/feasibility.js';
import { OPEN_PRIVATE_PORTS } from '../feasibility/private-ports.js';
import { resolveTarget } from '../feasibility/target.js';
import { volumeProblem, type VolumeUser } from '../feasibility/volumes.js';
import type { PlacementContext } from '../placement/placement-context.js';
import { hasDriver } from '../rules/built-in-rules.js';
import { csiCauses } from './csi-causes.js';
import { firstUnmet, offeredBy } from './limits.js';
import { causeOf, counted, lackOf, listed, quoted, suggestion } from './wording.js';

/** The allocation that could not be placed. */
export interface Unplaced extends VolumeUser {
  readonly job: Job;
}

/** Suggesting one of these reveals nothing about nodes. */
const BUILT_IN_DRIVERS = ['docker', 'exec', 'java', 'node', 'podman', 'raw_exec'];
const MAX_DESCRIPTION = 200;
const CSI_VOLUMES = 'CSI volumes';

/** Joins reasons that differ only by the value of a node. */
export const filterKey = (reason: string): string =>
  isObstacleReason(reason) ? CSI_VOLUMES : (/^distinct_property: [^=]*/.exec(reason)?.[0] ?? reason);

/** Explains why nodes are infeasible. @param reason - a {@link filterKey} that all of them share */
export function filterCauses(
  reason: string,
  nodes: readonly Node[],
  unplaced: Unplaced,
  context: PlacementContext,
): readonly PlacementCause[] {
  const { job, group } = unplaced;
  const constraints = [job, group, ...group.tasks].flatMap((owner) => owner.constraints);
  const failed = constraints.find((constraint) => constraintText(constraint) === reason);
  if (failed !== undefined) return [constraintCause(failed, nodes)];
  if (reason === 'missing drivers') return driverCauses(group, nodes);
  if (reason === 'missing compatible host volumes') return volumeCauses(unplaced, nodes, context);
  if (reason === CSI_VOLUMES) return csiCauses(unplaced, nodes, context);
  return [networkCause(reason, group, nodes) ?? distinctCause(reason, nodes) ?? otherCause(reason, group, nodes)];
}

function constraintCause(constraint: Constraint, nodes: readonly Node[]): PlacementCause {
  const { left, operand, right } = constraint;
  const message = `Constraint ${quoted(constraintText(constraint).trim(), MAX_DESCRIPTION)} excludes ${counted(nodes.length, 'node')}`;
  const [target, wanted] = left.startsWith('${') ? [left, right] : [right, left];
  if (!target.startsWith('${')) return causeOf('constraint', nodes.length, message);
  const values = nodes.flatMap((node) => resolveTarget(target, node) ?? []);
  const unset = nodes.length - values.length;
  const found = [
    ...(values.length > 0 ? [listed(values)] : []),
    ...(unset > 0 ? [`not set on ${counted(unset, 'node')}`] : []),
  ];
  const hint = ['=', '==', 'is'].includes(operand) ? suggestion(wanted, values) : '';
  return causeOf('constraint', nodes.length, message, `${message}; the value is ${found.join(', and ')}${hint}`);
}

function driverCauses({ tasks }: TaskGroup, nodes: readonly Node[]): readonly PlacementCause[] {
  const names = new Set(tasks.map(({ driver }) => driver));
  return firstUnmet(names, nodes, (name, node) => !hasDriver(node, name)).map((name) => {
    const infoOf = ({ drivers }: Node) => (Object.hasOwn(drivers, name) ? drivers[name] : undefined);
    const without = nodes.filter((node) => !hasDriver(node, name));
    const driver = `Driver ${quoted(name)}`;
    const where = counted(without.length, 'node');
    const message = `${driver} is not available on ${where}`;
    const offered = offeredBy(without, (node) => Object.keys(node.drivers).filter((each) => hasDriver(node, each)));
    const instead = offered.length === 0 ? '' : `; available there: ${listed(offered)}`;
    const reporter =
      without.find((node) => infoOf(node)?.detected) ?? without.find((node) => infoOf(node) !== undefined);
    const info = reporter && infoOf(reporter);
    if (reporter === undefined || info === undefined) {
      const hint = suggestion(name, [...BUILT_IN_DRIVERS, ...offered]);
      return causeOf('driver', without.length, message + suggestion(name, BUILT_IN_DRIVERS), message + instead + hint);
    }
    const why = info.healthDescription === '' ? '' : ` (${quoted(info.healthDescription, MAX_DESCRIPTION)})`;
    const state = `it is ${info.detected ? 'unhealthy' : 'not detected'} on ${quoted(reporter.name)}${why}`;
    return causeOf('driver', without.length, message, `${message}: ${state}${instead}`);
  });
}

function volumeCauses(
  unplaced: Unplaced,
  nodes: readonly Node[],
  context: PlacementContext,
): readonly PlacementCause[] {
  const { job, group } = unplaced;
  // The volumes of other namespaces are as good as absent.
  const isVisible = ({ created }: HostVolume): boolean => created === undefined || created.namespace === job.namespace;
  const namesOn = ({ hostVolumes = {} }: Node): readonly string[] =>
    Object.entries(hostVolumes).flatMap(([name, volume]) => (isVisible(volume) ? [name] : []));
  const isRefused = (request: VolumeRequest, node: Node): boolean =>
    volumeProblem(node, { ...unplaced, group: { ...group, volumes: { request } } }, context) !== undefined;
  return firstUnmet(Object.values(group.volumes), nodes, isRefused).flatMap((request) => {
    const name = volumeName(request, unplaced);
    const refusing = nodes.filter((node) => isRefused(request, node));
    const byState = groupBy(refusing, ({ id, hostVolumes = {} }) => {
      const volume = Object.hasOwn(hostVolumes, name) ? hostVolumes[name] : undefined;
      if (volume === undefined || !isVisible(volume)) return MISSING;
      if (volume.readOnly && !request.readOnly) return 'is read-only, but requested for writing,';
      if (request.sticky && volume.created === undefined) return 'is not dynamic, which sticky needs,';
      if (unplaced.claims?.get(request.source)?.(id) === false)
        return `is not the sticky volume of ${quoted(unplaced.name)} (see "volume claim list")`;
      return 'is in use, is not ready, or lacks the requested access mode';
    });
    return [...byState].map(([state, some]) => {
      const message = `Host volume ${quoted(name)} ${state} on ${counted(some.length, 'node')}`;
      if (state !== MISSING) return causeOf('volume', some.length, message);
      const report = withheldReport(name, some);
      return report === undefined
        ? lackOf('volume', some.length, message, name, offeredBy(some, namesOn))
        : causeOf('volume', some.length, message, `${message}; ${report}`);
    });
  });
}

/** The volume may still exist, because a node does not offer one that it holds for a restore or whose disk is away. */
const MISSING = 'is not available';

/** What the first node that withholds a volume says about it. */
function withheldReport(volume: string, nodes: readonly Node[]): string | undefined {
  for (const { name, statusDescription } of nodes) {
    const notice = decodeNodeNotices(statusDescription).find(
      ({ kind, text }) => (kind === 'held-volume' || kind === 'missing-volume') && text.split(/[:,] /).includes(volume),
    );
    if (notice !== undefined) return `${quoted(name)} reports: ${quoted(notice.text, MAX_DESCRIPTION)}`;
  }
  return undefined;
}

function networkCause(reason: string, { networks }: TaskGroup, nodes: readonly Node[]): PlacementCause | undefined {
  const where = counted(nodes.length, 'node');
  if (reason === OPEN_PRIVATE_PORTS) {
    const message = `Private ports cannot be enforced on ${where}. Run the agent as root, with nft and ip; or open the ports with meta { ${PRIVATE_PORTS_META} = "" } in the group, or -private-port=false for an app`;
    const problems = listed(nodes.flatMap(({ attributes }) => privatePortsProblem(attributes) ?? []));
    return causeOf('network', nodes.length, message, `${message}. The nodes report ${problems}`);
  }
  if (reason === 'missing network') {
    const mode = networks[0]?.mode || 'host';
    const modes = offeredBy(nodes, ({ resources: { interfaces = [] } }) => interfaces.map((each) => each.mode));
    const needs =
      cniNetworkName(mode) === undefined
        ? ''
        : ' (it needs a file in client.cni_config_dir, and its plugins in client.cni_path)';
    return lackOf(
      'network',
      nodes.length,
      `Network mode ${quoted(mode)} is not available on ${where}${needs}`,
      mode,
      modes,
    );
  }
  const [, name, port] = /^missing host network "((?:(?!" for port ").)*)" for port "(.*)"$/.exec(reason) ?? [];
  if (name === undefined || port === undefined) return undefined;
  const names = offeredBy(nodes, ({ resources: { interfaces = [] } }) =>
    interfaces.flatMap(({ addresses }) => addresses.map(({ alias }) => alias)),
  );
  const message = `Host network ${quoted(name)} of port ${quoted(port)} does not exist on ${where}`;
  return lackOf('network', nodes.length, message, name, names);
}

function distinctCause(reason: string, { length }: readonly Node[]): PlacementCause | undefined {
  const where = counted(length, 'node');
  if (reason === 'distinct_hosts') {
    return causeOf(
      'distinct',
      length,
      `distinct_hosts allows one allocation per node, which excludes ${where} with one`,
    );
  }
  const [, problem, target = ''] = /^(distinct_property:|missing property) (.*)$/s.exec(reason) ?? [];
  if (problem === undefined) return undefined;
  const message =
    problem === 'missing property'
      ? `distinct_property needs ${quoted(target)}, which is not set on ${where}`
      : `distinct_property allows no more allocations for the values of ${quoted(target)} on ${where}`;
  return causeOf('distinct', length, message);
}

function otherCause(reason: string, { tasks }: TaskGroup, { length }: readonly Node[]): PlacementCause {
  if (reason !== 'missing devices') {
    return causeOf('other', length, `${quoted(reason, MAX_DESCRIPTION)} excludes ${counted(length, 'node')}`);
  }
  const devices = tasks.flatMap(({ resources }) => resources?.devices ?? []).map(({ name }) => name);
  return causeOf('device', length, `No node has device ${listed(devices)}: Steppe does not support devices`);
}
