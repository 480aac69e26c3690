import type { Job, Node, TaskGroup } from '@steppe/domain';
import { unplaceableReason, type Constraint } from '@steppe/domain/internal';
import { parseGoBool } from '@steppe/values';
import { claimsFor, csiRequests, volumeResource } from '../csi/claims.js';
import { obstacleReason } from '../csi/obstacle-reason.js';
import type { PlacementContext } from '../placement/placement-context.js';
import { DRIVERS, HOST_NETWORKS, NETWORK, problemOf } from '../rules/built-in-rules.js';
import { meets } from './condition.js';
import { leavesOpen, OPEN_PRIVATE_PORTS, privateNetworks } from './private-ports.js';
import { usesVolumes, volumeProblem, type VolumeUser } from './volumes.js';
import { isUniqueTarget, resolveTarget } from './target.js';

/** Eligibility of node classes, as learned while evaluating one job. */
export interface ClassFindings {
  readonly eligibility: Readonly<Record<string, boolean>>;
  /** Whether a constraint depends on individual nodes. */
  readonly hasEscaped: boolean;
  /** What placements depend on besides nodes. */
  readonly resources?: readonly string[];
}

interface Placed extends Pick<VolumeUser, 'name' | 'claims'> {
  /**
   * Whether the allocation is already on the node, so that it keeps its CSI volumes and ports however the node has
   * changed.
   */
  readonly isInPlace?: boolean;
}

interface Scope {
  /** Constraints with the same result for all nodes of a computed class. */
  readonly shared: readonly Constraint[];
  readonly escaped: readonly Constraint[];
  readonly distinct: readonly Constraint[];
}

interface GroupScope extends Scope {
  /** Why no node can run the group, if it depends on a missing feature. */
  readonly unsupported: string | undefined;
  /** The CSI volumes that the group requests. */
  readonly resources: readonly string[];
  readonly privateNetworks: readonly string[];
}

const CLASS_INELIGIBLE = 'computed class ineligible';
/** Reasons are stored in evaluations and allocations, so they name only this many nodes. */
const MAX_NAMED_NODES = 10;

/** A constraint as the metrics name it. */
export const constraintText = ({ left, operand, right }: Constraint): string => `${left} ${operand} ${right}`;

/**
 * Determines which nodes could run a job's groups, regardless of free capacity. Checks with the same result for a whole
 * computed class run once per class.
 */
export class Feasibility {
  readonly #context: PlacementContext;
  readonly #job: Job;
  readonly #jobScope: Scope;
  readonly #groupScopes = new Map<string, GroupScope>();
  /** Why a class is ineligible, by computed class; `undefined` if it is eligible. */
  readonly #jobClasses = new Map<string, string | undefined>();
  readonly #groupClasses = new Map<string, Map<string, string | undefined>>();
  readonly #namedNodes = new Set<string>();

  constructor(job: Job, context: PlacementContext) {
    this.#context = context;
    this.#job = job;
    this.#jobScope = scopeOf(job.constraints);
  }

  /**
   * Why an allocation of the group cannot run on the node; `undefined` if it can. The first node of a class gets the
   * full reason.
   * @param allocation - determines the volumes
   */
  problem(node: Node, group: TaskGroup, allocation: Placed): string | undefined {
    const scope = this.#ensureScope(group);
    if (scope.unsupported !== undefined) {
      // Recorded for the class, so that the blocked evaluation does not wake up for its nodes.
      if (node.computedClass !== '') this.#ensureClasses(group).set(node.computedClass, scope.unsupported);
      return scope.unsupported;
    }
    const candidate = { node, job: this.#job, group };
    return (
      this.#classProblem(node, this.#jobClasses, () => this.#conditionProblem(node, this.#jobScope.shared)) ??
      this.#conditionProblem(node, this.#jobScope.escaped) ??
      this.#classProblem(
        node,
        this.#ensureClasses(group),
        () =>
          problemOf(DRIVERS, candidate) ?? this.#conditionProblem(node, scope.shared) ?? problemOf(NETWORK, candidate),
      ) ??
      this.#conditionProblem(node, scope.escaped) ??
      problemOf(HOST_NETWORKS, candidate) ??
      (allocation.isInPlace !== true && leavesOpen(node, scope.privateNetworks) ? OPEN_PRIVATE_PORTS : undefined) ??
      volumeProblem(node, { ...allocation, job: this.#job, group }, this.#context) ??
      distinctProblem(node, this.#jobScope.distinct, this.#context) ??
      distinctProblem(node, scope.distinct, this.#context, group.name) ??
      (scope.resources.length === 0 ? undefined : this.#csiProblem(node, group, allocation))
    );
  }

  /** Like {@link problem}, with the full reason for every node of a class. */
  fullProblem(node: Node, group: TaskGroup, allocation: Placed): string | undefined {
    const problem = this.problem(node, group, allocation);
    if (problem !== CLASS_INELIGIBLE) return problem;
    return this.#jobClasses.get(node.computedClass) ?? this.#ensureClasses(group).get(node.computedClass);
  }

  /** Whether a node fails a constraint. Those that keep allocations apart do not count. */
  failsConstraint(node: Node, group: TaskGroup): boolean {
    const conditions = [this.#jobScope, this.#ensureScope(group)].flatMap(({ shared, escaped }) => [
      ...shared,
      ...escaped,
    ]);
    return this.#conditionProblem(node, conditions) !== undefined;
  }

  /** Whether a node has the drivers, networks and host volumes of a group, in use or not. */
  isEquipped(node: Node, group: TaskGroup): boolean {
    const candidate = { node, job: this.#job, group };
    return (
      [DRIVERS, NETWORK, HOST_NETWORKS].every((rule) => problemOf(rule, candidate) === undefined) &&
      Object.values(group.volumes).every(
        ({ type, source }) => type === 'csi' || Object.hasOwn(node.hostVolumes ?? {}, source),
      )
    );
  }

  /** Whether the plan can change what a node may run without changing the node itself. */
  isVolatile(group: TaskGroup): boolean {
    const distinct = [...this.#jobScope.distinct, ...this.#ensureScope(group).distinct];
    return usesVolumes(group) || distinct.some(({ operand }) => operand === 'distinct_property');
  }

  findings(): ClassFindings {
    const eligibility: Record<string, boolean> = {};
    for (const [computedClass, reason] of this.#jobClasses)
      if (reason !== undefined) eligibility[computedClass] = false;
    for (const classes of this.#groupClasses.values()) {
      for (const [computedClass, reason] of classes) {
        if (this.#jobClasses.get(computedClass) !== undefined) continue;
        eligibility[computedClass] = eligibility[computedClass] === true || reason === undefined;
      }
    }
    const scopes = [this.#jobScope, ...this.#groupScopes.values()];
    const resources = [...this.#groupScopes.values()].flatMap((scope) => scope.resources);
    return {
      eligibility,
      hasEscaped: scopes.some(({ escaped }) => escaped.length > 0),
      ...(resources.length > 0 && { resources }),
    };
  }

  #csiProblem(node: Node, group: TaskGroup, { name, isInPlace = false }: Placed): string | undefined {
    const obstacle = isInPlace ? undefined : this.#context.csi.obstacle(node, claimsFor(group, name) ?? []);
    if (obstacle === undefined) return undefined;
    return obstacleReason(obstacle, () => {
      if (this.#namedNodes.size < MAX_NAMED_NODES) this.#namedNodes.add(node.id);
      return this.#namedNodes.has(node.id) ? `client ${node.id}` : 'other clients';
    });
  }

  #classProblem(
    { computedClass }: Node,
    known: Map<string, string | undefined>,
    check: () => string | undefined,
  ): string | undefined {
    if (computedClass === '') return check();
    if (known.has(computedClass)) return known.get(computedClass) === undefined ? undefined : CLASS_INELIGIBLE;
    const problem = check();
    known.set(computedClass, problem);
    return problem;
  }

  #conditionProblem(node: Node, constraints: readonly Constraint[]): string | undefined {
    const failed = constraints.find((constraint) => !meets(constraint, node, this.#context.conditions));
    return failed === undefined ? undefined : constraintText(failed);
  }

  #ensureScope(group: TaskGroup): GroupScope {
    let scope = this.#groupScopes.get(group.name);
    if (scope === undefined) {
      const constraints = [...group.constraints, ...group.tasks.flatMap((task) => task.constraints)];
      const resources = csiRequests(group).map(({ source }) => volumeResource(this.#job.namespace, source));
      scope = {
        ...scopeOf(constraints),
        resources,
        privateNetworks: privateNetworks(this.#job, group, this.#context.state),
        unsupported: unplaceableReason(this.#job, group),
      };
      this.#groupScopes.set(group.name, scope);
    }
    return scope;
  }

  #ensureClasses({ name }: TaskGroup): Map<string, string | undefined> {
    let classes = this.#groupClasses.get(name);
    if (classes === undefined) this.#groupClasses.set(name, (classes = new Map()));
    return classes;
  }
}

function scopeOf(constraints: readonly Constraint[]): Scope {
  const conditions = constraints.filter((constraint) => !isDistinct(constraint));
  const isEscaped = ({ left, right }: Constraint): boolean => isUniqueTarget(left) || isUniqueTarget(right);
  return {
    shared: conditions.filter((constraint) => !isEscaped(constraint)),
    escaped: conditions.filter(isEscaped),
    distinct: constraints.filter(isDistinct),
  };
}

/** Whether a constraint is `distinct_hosts` or `distinct_property`. */
const isDistinct = ({ operand }: Constraint): boolean =>
  operand === 'distinct_hosts' || operand === 'distinct_property';

/**
 * Why a node cannot take another allocation of the job; `undefined` if it can.
 * @param group - counts only the allocations of this group; by default, all of the job's
 */
function distinctProblem(
  node: Node,
  constraints: readonly Constraint[],
  context: PlacementContext,
  group?: string,
): string | undefined {
  for (const { operand, left, right } of constraints) {
    if (operand === 'distinct_hosts') {
      const isWanted = right === '' || parseGoBool(right) === true;
      if (isWanted && hasOwn(context, node, group)) return 'distinct_hosts';
      continue;
    }
    const value = resolveTarget(left, node);
    if (value === undefined) return `missing property ${left}`;
    const allowed = right === '' ? 1 : Number(right);
    const used = context.countsBy(left, group).get(value) ?? 0;
    if (used >= allowed) return `distinct_property: ${left}=${value} used by ${used} allocs`;
  }
  return undefined;
}

function hasOwn(context: PlacementContext, node: Node, group: string | undefined): boolean {
  const { own } = context.proposedOn(node.id);
  return group === undefined ? own.size > 0 : own.has(group);
}
