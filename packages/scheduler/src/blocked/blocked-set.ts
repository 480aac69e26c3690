import type { Evaluation } from '@steppe/domain';

export interface Blocked {
  readonly evaluation: Evaluation;
  readonly token: string;
}

/** Blocked evaluations, one per job, or per job and node for system jobs. They are taken in the order of arrival. */
export class BlockedSet {
  readonly #all = new Map<string, Blocked>();
  /** Keys of the evaluations that are kept per node. */
  readonly #ofJob = new Map<string, Set<string>>();
  readonly #ofNode = new Map<string, Set<string>>();
  /** Computed classes that no evaluation here can use, so that further changes to their nodes need no search. */
  readonly #unwanted = new Set<string>();

  get size(): number {
    return this.#all.size;
  }

  values(): Iterable<Blocked> {
    return this.#all.values();
  }

  /** The evaluation that has the place of this one. */
  rivalOf(evaluation: Evaluation): Evaluation | undefined {
    return this.#all.get(keyOf(evaluation))?.evaluation;
  }

  set(blocked: Blocked): void {
    const { evaluation } = blocked;
    const key = keyOf(evaluation);
    this.#all.set(key, blocked);
    for (const each of this.#unwanted) if (mayUse(evaluation, each)) this.#unwanted.delete(each);
    if (!isPerNode(evaluation)) return;
    link(this.#ofJob, jobKeyOf(evaluation), key);
    link(this.#ofNode, evaluation.nodeId, key);
  }

  /** Frees the place of an evaluation. */
  delete(evaluation: Evaluation): void {
    const key = keyOf(evaluation);
    this.#all.delete(key);
    if (this.#all.size === 0) this.#unwanted.clear();
    if (!isPerNode(evaluation)) return;
    unlink(this.#ofJob, jobKeyOf(evaluation), key);
    unlink(this.#ofNode, evaluation.nodeId, key);
  }

  clear(): void {
    for (const each of [this.#all, this.#ofJob, this.#ofNode, this.#unwanted]) each.clear();
  }

  takeOfJob(job: Pick<Evaluation, 'namespace' | 'jobId'>): readonly Blocked[] {
    const key = jobKeyOf(job);
    return this.#takeKeys([key, ...(this.#ofJob.get(key) ?? [])]);
  }

  takeOfNode(nodeId: string): readonly Blocked[] {
    return this.#takeKeys([...(this.#ofNode.get(nodeId) ?? [])]);
  }

  /** Takes the evaluations that may be able to use nodes of a computed class. */
  takeForClass(computedClass: string): readonly Blocked[] {
    if (this.#unwanted.has(computedClass)) return [];
    const taken = this.take((evaluation) => mayUse(evaluation, computedClass));
    if (this.#all.size > 0) this.#unwanted.add(computedClass);
    return taken;
  }

  /** Searches all evaluations. */
  take(matches: (evaluation: Evaluation) => boolean): readonly Blocked[] {
    const keys: string[] = [];
    for (const [key, { evaluation }] of this.#all) if (matches(evaluation)) keys.push(key);
    return this.#takeKeys(keys);
  }

  #takeKeys(keys: readonly string[]): readonly Blocked[] {
    const taken = keys.flatMap((key) => this.#all.get(key) ?? []);
    for (const { evaluation } of taken) this.delete(evaluation);
    return taken;
  }
}

/** A class that the evaluation has not seen may be eligible. */
const mayUse = ({ escapedComputedClass, classEligibility }: Evaluation, computedClass: string): boolean =>
  escapedComputedClass || classEligibility[computedClass] !== false;

const isPerNode = ({ type }: Evaluation): boolean => type === 'system' || type === 'sysbatch';

const jobKeyOf = ({ namespace, jobId }: Pick<Evaluation, 'namespace' | 'jobId'>): string => `${namespace}\0${jobId}`;

const keyOf = (evaluation: Evaluation): string =>
  isPerNode(evaluation) ? `${jobKeyOf(evaluation)}\0${evaluation.nodeId}` : jobKeyOf(evaluation);

function link(sets: Map<string, Set<string>>, name: string, key: string): void {
  sets.set(name, (sets.get(name) ?? new Set<string>()).add(key));
}

function unlink(sets: Map<string, Set<string>>, name: string, key: string): void {
  const keys = sets.get(name);
  keys?.delete(key);
  if (keys?.size === 0) sets.delete(name);
}
