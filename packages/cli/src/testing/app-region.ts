// The state of a region as `steppe deploy` and `steppe app` see it. Nothing runs, and a rollout ends at once.
import type { Job } from '@steppe/api';
import { canonicalJob, JOB_WIRE, readJobDocument, sameSpecification } from '@steppe/domain';
import { decodeJob } from '@steppe/domain/internal';
import { allocOf, EVAL_ID, evalOf, NODE_ID } from './job-shapes.js';
import type { ScriptedReply, SeenRequest } from './scripted-agent.js';

type Mutable<T> = unknown extends T ? T : { -readonly [Key in keyof T]: Mutable<T[Key]> };
export type StoredJob = Mutable<Job>;

interface Body {
  readonly Job: Job;
  readonly EnforceIndex?: boolean;
  readonly JobModifyIndex: number;
  readonly JobVersion: number;
  readonly Items: Record<string, string>;
  readonly Volume: { readonly Name: string; readonly NodeID: string };
}

const found = (body: unknown): ScriptedReply => (body === undefined ? { status: 404, body: 'not found' } : { body });

export const nodeOf = (attributes: object = {}, changes: object = {}) => ({
  ID: NODE_ID,
  Name: 'alder',
  Status: 'ready',
  SchedulingEligibility: 'eligible',
  Drivers: { node: { Detected: true, Attributes: { 'driver.node.isolation': 'process,sandbox', ...attributes } } },
  ...changes,
});

/** The state of an allocation whose task has had these events. */
export const taskState = (ClientStatus: string, ...events: readonly string[]) => ({
  ClientStatus,
  TaskStates: {
    app: {
      State: ClientStatus === 'running' ? 'running' : 'dead',
      Events: events.map((Type) => ({ Type, DisplayMessage: `${Type} here`, Details: {} })),
    },
  },
});

export class AppRegion {
  /** The versions of each job, newest first. */
  readonly jobs = new Map<string, StoredJob[]>();
  readonly variables = new Map<string, { Items: Record<string, string>; ModifyIndex: number }>();
  readonly volumes = new Map<string, object>();
  readonly deployments: { JobID: string; JobVersion: number; Status: string; [key: string]: unknown }[] = [];
  /** What has changed the state, such as `purge shop/run`. */
  changes: string[] = [];
  /** The status with which rollouts end. A failed one is reverted. */
  rollout = 'successful';
  /** The state that pre-deploy steps and one-off commands reach. */
  batch = taskState('complete', 'Started', 'Terminated');
  readonly #allocs = new Map<string, object[]>();
  #index = 10;

  answer({ method, path, query, body }: SeenRequest): ScriptedReply | Promise<never> {
    if (Number(query['index']) > 0) return new Promise<never>(() => undefined);
    const [kind = '', ...segments] = path.slice('/v1/'.length).split('/');
    const rest = segments.join('/');
    const { prefix = '' } = query;
    const sent = body as Body;
    if (kind === 'job') return found(this.#answerJob(method, rest, query, sent));
    if (kind === 'var') return this.#answerVariable(method, rest, query, sent);
    if (kind === 'volume') return found(this.#answerVolume(method, rest.slice('host/'.length), sent));
    if (kind === 'jobs' && method === 'PUT') return this.#register(sent);
    const bodies: Readonly<Record<string, unknown>> = {
      jobs: [...this.jobs]
        .filter(([id]) => id.startsWith(prefix))
        .map(([, [job]]) => ({
          ...job,
          TaskGroups: undefined,
          Meta: query['meta'] === 'true' ? job?.Meta : undefined,
        })),
      vars: [...this.variables.keys()].filter((Path) => Path.startsWith(prefix)).map((Path) => ({ Path })),
      volumes: [...this.volumes.values()],
      nodes: [nodeOf({ 'driver.node.run': 'program,function' })],
      evaluation: rest === EVAL_ID ? evalOf() : [],
      service: [{ AllocID: `${rest}.web`, Address: '192.0.2.7', Port: 8_080 }],
      allocations: [],
      services: [],
      upload: {},
      client: '',
    };
    return found(bodies[kind]);
  }

  job(id = 'shop'): StoredJob {
    const [job] = this.jobs.get(id) ?? [];
    if (job === undefined) throw new Error(`no job ${id}`);
    return job;
  }

  /** Its ID is its name. */
  addVolume(Name: string, changes: object = {}): void {
    this.volumes.set(Name, { ID: Name, Name, NodeID: NODE_ID, State: 'ready', ...changes });
  }

  /** Adds a version. @returns its modify index */
  store(given: Job, rollout = this.rollout): number {
    const { ID, Type } = given;
    const earlier = this.jobs.get(ID) ?? [];
    const [Version, index, isService] = [earlier.length, (this.#index += 1), Type === 'service'];
    const groups = (given.TaskGroups ?? []).filter(({ Count }) => Count !== 0 && !given.Stop);
    const isRolledOut = isService && groups.length > 0;
    const state = isService ? taskState('running', 'Started') : this.batch;
    const Status = state.ClientStatus === 'running' ? 'running' : 'dead';
    const Stable = isRolledOut && rollout === 'successful';
    const job = { ...given, Version, Status, Stable, JobModifyIndex: index, CreateIndex: index };
    this.jobs.set(ID, [JSON.parse(JSON.stringify(job)) as StoredJob, ...earlier]);
    this.#allocs.set(ID, [
      ...(isService ? [] : (this.#allocs.get(ID) ?? [])),
      ...groups.map(({ Name }) =>
        allocOf({ ID: `${ID}.${Name}`, TaskGroup: Name, JobVersion: Version, CreateIndex: index, ...state }),
      ),
    ]);
    if (!isRolledOut) return index;
    const stable = rollout === 'failed' ? earlier.find((each) => each.Stable) : undefined;
    this.deployments.push({
      ID: `deployment-${index}`,
      Namespace: given.Namespace,
      JobID: ID,
      JobVersion: Version,
      CreateIndex: index,
      Status: rollout,
      TaskGroups: { web: { PlacedAllocs: 1, HealthyAllocs: Number(Stable) } },
      StatusDescription: `It is ${rollout}${stable === undefined ? '' : ` - rolling back to job version ${stable.Version}`}`,
    });
    if (stable !== undefined) this.store(stable, 'successful');
    return index;
  }

  #register({ Job: given, EnforceIndex, JobModifyIndex }: Body): ScriptedReply {
    const [current] = this.jobs.get(given.ID) ?? [];
    if (EnforceIndex === true && JobModifyIndex !== (current?.JobModifyIndex ?? 0))
      return { status: 500, body: 'Enforcing job modify index: conflict' };
    const job = canonicalJob(decodeJob(readJobDocument(given)), { priority: 50, region: 'global' });
    let index = current?.JobModifyIndex;
    if (current === undefined || !sameSpecification(job, JOB_WIRE.decode(current, 'Job'))) {
      this.changes.push(`register ${given.ID}`);
      index = this.store({ ...given, ...JOB_WIRE.encode(job), SubmitTime: 1e18 });
    }
    return { body: { EvalID: EVAL_ID, Warnings: '', JobModifyIndex: index } };
  }

  #answerJob(method: string, rest: string, query: SeenRequest['query'], body: Body): unknown {
    const [ending = ''] =
      /\/(?:allocations|deployments?|dispatch|evaluations|plan|revert|summary|versions)$/.exec(rest) ?? [];
    const id = rest.slice(0, rest.length - ending.length);
    const Versions = this.jobs.get(id) ?? [];
    const [job] = Versions;
    if (ending === '/plan') return {};
    if (job === undefined) return undefined;
    if (method === 'DELETE') {
      this.changes.push(`${query['purge'] === 'true' ? 'purge' : 'stop'} ${id}`);
      if (query['purge'] === 'true') this.jobs.delete(id);
      else this.store({ ...job, Stop: true });
    } else if (ending === '/dispatch') {
      const ID = `${id}/dispatch-${[...this.jobs.values()].filter(([each]) => each?.ParentID === id).length}`;
      this.changes.push(`dispatch ${id}`);
      this.store({ ...job, ID, ParentID: id });
      return { DispatchedJobID: ID, EvalID: EVAL_ID };
    } else if (ending === '/revert') {
      const wanted = Versions.find(({ Version }) => Version === body.JobVersion);
      if (wanted === undefined) return undefined;
      this.changes.push(`revert ${id} to ${wanted.Version}`);
      return { EvalID: EVAL_ID, Warnings: '', JobModifyIndex: this.store(wanted) };
    }
    const deployments = this.deployments.filter(({ JobID }) => JobID === id);
    return {
      '': job,
      '/allocations': this.#allocs.get(id),
      '/deployment': deployments.at(-1) ?? null,
      '/deployments': deployments,
      '/evaluations': [],
      '/summary': {},
      '/versions': { Versions },
    }[ending];
  }

  #answerVariable(method: string, path: string, { cas }: SeenRequest['query'], body: Body): ScriptedReply {
    const stored = this.variables.get(path);
    if (method === 'GET') return found(stored);
    if (cas !== undefined && Number(cas) !== (stored?.ModifyIndex ?? 0)) return { status: 409, body: stored };
    this.changes.push(`${method === 'PUT' ? 'write' : 'delete'} ${path}`);
    if (method === 'PUT') this.variables.set(path, { Items: body.Items, ModifyIndex: (this.#index += 1) });
    else this.variables.delete(path);
    return {};
  }

  #answerVolume(method: string, id: string, body: Body): unknown {
    if (method === 'GET') return this.volumes.get(id);
    this.changes.push(method === 'PUT' ? `create ${body.Volume.Name}` : `delete ${id}`);
    if (method === 'DELETE') return this.volumes.delete(id) ? {} : undefined;
    this.addVolume(body.Volume.Name, { ...body.Volume, NodeID: body.Volume.NodeID || NODE_ID });
    return { Volume: this.volumes.get(body.Volume.Name) };
  }
}
