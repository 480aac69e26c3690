import type { Allocation, Deployment } from '@steppe/domain';
import { DEPLOYMENT_WIRE, isActiveDeployment } from '@steppe/domain/internal';
import { json, type ApiRequest, type Reply } from '@steppe/http';
import { namespaceOf } from '@steppe/http/internal';
import type { Deployments, DeploymentWrite } from '@steppe/region';
import { regionError, type JobAuthor, type StateReads } from '@steppe/region/internal';
import type { StateReader, StateStore, WatchTarget } from '@steppe/state';
import { ALLOCATIONS, creationOrder, DEPLOYMENTS, jobKey, listSteps } from '@steppe/state/internal';
import { allocationStubView } from '../allocations/allocation-shapes.js';
import { writeAsAuthor } from '../jobs/job-author.js';
import type { HandlersOf } from '../resource.js';
import { rowsWhere, shownAs } from '../shared/listing.js';
import { READ_JOBS } from '../shared/permissions.js';
import { readHeaders } from '../shared/read-headers.js';
import { listQuery } from '../shared/read-options.js';
import { RowLists } from '../shared/row-lists.js';
import { readRows } from '../shared/scheduling-reads.js';
import { TableList } from '../shared/table-list.js';
import { existenceOf, listed, ofJob, onlyRows } from '../shared/watch-targets.js';
import { READ_DEPLOYMENT, WRITE_DEPLOYMENT, type DeploymentAction, type DEPLOYMENTS_API } from './contract.js';
import { HEALTH_BODY, PAUSE_BODY, PROMOTE_BODY, UNBLOCK_BODY } from './deployment-requests.js';
import { encodeDeploymentWrite } from './schemas.js';

const ORDER = creationOrder<Deployment>('created');

const NOTHING_WRITTEN: DeploymentWrite = {
  evalId: '',
  evalCreateIndex: 0,
  deploymentModifyIndex: 0,
  revertedJobVersion: undefined,
  index: 0,
};

type Write = (id: string, author: JobAuthor) => Promise<DeploymentWrite>;

interface DeploymentHandlersDeps {
  readonly reads: StateReads;
  readonly state: StateStore;
  readonly deployments: Deployments;
}

export class DeploymentHandlers implements HandlersOf<typeof DEPLOYMENTS_API> {
  readonly #deps: DeploymentHandlersDeps;
  readonly #list: TableList;
  readonly #allocations = new RowLists();

  constructor(deps: DeploymentHandlersDeps) {
    this.#deps = deps;
    this.#list = new TableList(
      {
        tables: [DEPLOYMENTS],
        waitsFor: ({ query, common }) => [listed(DEPLOYMENTS, namespaceOf(query), common.prefix.toLowerCase())],
        permission: READ_JOBS,
      },
      deps,
    );
  }

  list(request: ApiRequest): Reply | Promise<Reply> {
    return this.#list.reply(request, [], ({ snapshot, isVisible }) => {
      const query = { ...listQuery(request.common), prefix: request.common.prefix.toLowerCase() };
      const page = listSteps(snapshot, DEPLOYMENTS, query, {
        order: ORDER,
        where: ({ namespace }) => isVisible(namespace),
        view: (row, fields) => DEPLOYMENT_WIRE.encodeFields(row, fields),
      });
      return shownAs(page, (row) => DEPLOYMENT_WIRE.encode(row));
    });
  }

  async read(request: ApiRequest): Promise<Reply> {
    const read = await readRows(this.#deps.reads, request, [{ table: DEPLOYMENTS, key: idOf(request) }]);
    const deployment = read.value.get(DEPLOYMENTS, idOf(request));
    const mayRead = READ_DEPLOYMENT.predicate(request, await request.permissions());
    // Deployments in namespaces that the caller may not read appear not to exist.
    if (deployment === undefined || !mayRead(deployment.namespace)) {
      throw regionError('DEPLOYMENT_NOT_FOUND');
    }
    return json(DEPLOYMENT_WIRE.encode(deployment), readHeaders(read));
  }

  async allocations(request: ApiRequest): Promise<Reply> {
    const read = await readRows(this.#deps.reads, request, (snapshot) => allocationTargets(snapshot, idOf(request)));
    const deployment = read.value.get(DEPLOYMENTS, idOf(request));
    const mayRead = READ_DEPLOYMENT.predicate(request, await request.permissions());
    if (deployment === undefined || !mayRead(deployment.namespace)) return json([], readHeaders(read));
    const { id, namespace, jobId } = deployment;
    return this.#allocations.reply(request, { read, parameters: [id] }, () => {
      const all = read.value.find(ALLOCATIONS, 'job', jobKey({ namespace, id: jobId }));
      const own = rowsWhere(all, ({ deploymentId }) => deploymentId === id);
      return shownAs(own, allocationStubView({ taskStates: true, resources: false }));
    });
  }

  async promote(request: ApiRequest): Promise<Reply> {
    const options = await PROMOTE_BODY.read(request);
    return this.#write(request, 'promote', (id) => this.#deps.deployments.promote(id, options));
  }

  async pause(request: ApiRequest): Promise<Reply> {
    const isPaused = await PAUSE_BODY.read(request);
    return this.#write(request, 'pause', (id) => this.#deps.deployments.pause(id, isPaused));
  }

  async fail(request: ApiRequest): Promise<Reply> {
    // The body is ignored, but its size limit applies.
    await request.body();
    return this.#write(request, 'fail', (id, author) => this.#deps.deployments.fail(id, author));
  }

  async setHealth(request: ApiRequest): Promise<Reply> {
    const health = await HEALTH_BODY.read(request);
    return this.#write(request, 'allocation-health', (id, author) =>
      this.#deps.deployments.setHealth(id, health, author),
    );
  }

  async unblock(request: ApiRequest): Promise<Reply> {
    await UNBLOCK_BODY.read(request);
    return this.#write(request, 'unblock', async (id) => {
      const deployment = this.#deps.state.snapshot().get(DEPLOYMENTS, id);
      if (deployment !== undefined && isActiveDeployment(deployment)) return NOTHING_WRITTEN;
      throw regionError('DEPLOYMENT_REFUSED', "can't unblock terminal deployment");
    });
  }

  /** Authorizes a write in the namespace of the deployment, and runs it. */
  async #write(request: ApiRequest, action: DeploymentAction, write: Write): Promise<Reply> {
    const id = idOf(request);
    const deployment = this.#deps.state.snapshot().get(DEPLOYMENTS, id);
    if (deployment === undefined) throw regionError('DEPLOYMENT_NOT_FOUND');
    await WRITE_DEPLOYMENT[action].authorize(request, deployment.namespace);
    const written = await writeAsAuthor(request, (author) => write(id, author));
    return json(encodeDeploymentWrite(written), { 'X-Nomad-Index': `${written.index}` });
  }
}

const idOf = ({ path }: Pick<ApiRequest, 'path'>): string => (path['id'] ?? '').toLowerCase();

function allocationTargets(reader: StateReader, id: string): readonly WatchTarget[] {
  const deployment = reader.get(DEPLOYMENTS, id);
  if (deployment === undefined) return [existenceOf(DEPLOYMENTS, id)];
  const own = { table: ALLOCATIONS, matters: onlyRows<Allocation>(({ deploymentId }) => deploymentId === id) };
  return [existenceOf(DEPLOYMENTS, id), ofJob(own, { namespace: deployment.namespace, id: deployment.jobId })];
}
