import { INGRESS_JOB, isRoutedJob, warningText } from '@steppe/domain/internal';
import { empty, json } from '@steppe/http';
import { namespaceOf } from '@steppe/http/internal';
import { readIngressPolicy, requireApp, ROUTED_INSTANCES, type Apps, type StateReads } from '@steppe/region/internal';
import { JOB_VERSIONS, type StateStore, type WatchTarget } from '@steppe/state';
import {
  APP_CONTENTS,
  APPS,
  jobKey,
  listSteps,
  NODES,
  SERVICES,
  VARIABLES,
  type AppRecord,
} from '@steppe/state/internal';
import { REGISTER_JOB } from '../jobs/collection-contract.js';
import { writeAsAuthor } from '../jobs/job-author.js';
import { jobWritten } from '../jobs/job-shapes.js';
import { jobRow } from '../jobs/job-targets.js';
import type { HandlersOf } from '../resource.js';
import { jsonList } from '../shared/list-reply.js';
import { shownAs } from '../shared/listing.js';
import { READ_JOBS, READ_NODES } from '../shared/permissions.js';
import { readHeaders } from '../shared/read-headers.js';
import { listQuery } from '../shared/read-options.js';
import { readRows, resolveVisibleNamespaces } from '../shared/scheduling-reads.js';
import { inNamespace, ofJob, onlyRows } from '../shared/watch-targets.js';
import type { AppReverter } from './app-reverter.js';
import { encodeApp } from './app-shapes.js';
import type { APPS_API } from './contract.js';
import { appError } from './errors.js';
import { IngressShapes } from './ingress-shapes.js';
import { appKeyOf, RELEASE_BODY, REVERT_BODY, UPDATE_BODY } from './requests.js';

interface AppHandlersDeps {
  readonly apps: Apps;
  readonly reads: StateReads;
  readonly state: StateStore;
  readonly reverter: AppReverter | undefined;
}

const ROUTED: readonly WatchTarget[] = [
  { table: JOB_VERSIONS, mattersName: 'routed', matters: onlyRows(isRoutedJob) },
  ROUTED_INSTANCES,
];

export const appHandlers = ({ apps, reads, state, reverter }: AppHandlersDeps): HandlersOf<typeof APPS_API> => ({
  list: async (request) => {
    const named = namespaceOf(request.query);
    const read = await readRows(reads, request, [inNamespace({ table: APPS }, named)]);
    const isVisible = await resolveVisibleNamespaces(request, READ_JOBS);
    const { prefix = '', ...list } = listQuery(request.common);
    const view = (app: AppRecord): object =>
      encodeApp(read.value, app, { isStub: true, isBrief: request.parameters.brief });
    const where = ({ namespace, id }: AppRecord): boolean => isVisible(namespace) && id.startsWith(prefix);
    const page = listSteps(read.value, APPS, { ...list, prefix: named === '*' ? '' : `${named}/` }, { where, view });
    return jsonList(request, read, shownAs(page, view));
  },

  read: async (request) => {
    const key = appKeyOf(request);
    const targets = [{ table: APPS, key: jobKey(key) }, ofJob({ table: APP_CONTENTS }, key), jobRow(key)];
    const read = await readRows(reads, request, targets);
    return json(encodeApp(read.value, requireApp(read.value, key)), readHeaders(read));
  },

  update: async (request) => {
    const key = appKeyOf(request);
    await apps.update(key, await UPDATE_BODY.read(request), request.parameters.cas);
    const snapshot = state.snapshot();
    return json(encodeApp(snapshot, requireApp(snapshot, key)), { 'X-Nomad-Index': `${snapshot.index}` });
  },

  delete: async (request) => {
    await apps.delete(appKeyOf(request));
    return empty();
  },

  release: async (request) => {
    const { job, ...options } = await RELEASE_BODY.read(request);
    await REGISTER_JOB.authorize(request, job.namespace);
    return jobWritten(await writeAsAuthor(request, (author) => apps.release(job, { ...options, ...author })));
  },

  revert: async (request) => {
    const revert = { ...appKeyOf(request), ...(await REVERT_BODY.read(request)) };
    if (reverter === undefined)
      throw appError('APP_REQUEST_INVALID', 'this server cannot revert apps, so use `steppe app revert`');
    const { remark, warnings } = await reverter(revert, request);
    return json({ Remark: remark, Warnings: warningText(warnings) });
  },

  stop: async (request) => jobWritten(await apps.stop(appKeyOf(request))),

  start: async (request) => jobWritten(await writeAsAuthor(request, (author) => apps.start(appKeyOf(request), author))),

  ...ingressHandlers(reads, new IngressShapes(state)),
});

const ingressHandlers = (
  reads: StateReads,
  shapes: IngressShapes,
): Pick<HandlersOf<typeof APPS_API>, 'ingress' | 'routes'> => ({
  ingress: async (request) => {
    const named = namespaceOf(request.query);
    const own = [SERVICES, VARIABLES].map((table) => inNamespace({ table }, INGRESS_JOB.namespace));
    // All apps are watched, because an app in any namespace can take or release a domain.
    const targets = [{ table: APPS }, ...own, ...ROUTED.map((each) => inNamespace(each, named)), jobRow(INGRESS_JOB)];
    const read = await readRows(reads, request, targets);
    return json(shapes.encodeIngress(await resolveVisibleNamespaces(request, READ_JOBS)), readHeaders(read));
  },

  routes: async (request) => {
    const read = await readRows(reads, request, (snapshot) => [
      ...readIngressPolicy(snapshot).namespaces.flatMap((name) =>
        [{ table: APPS }, ...ROUTED].map((each) => inNamespace(each, name)),
      ),
      jobRow(INGRESS_JOB),
      { table: NODES },
    ]);
    const isVisible = await resolveVisibleNamespaces(request, READ_JOBS);
    const seesNodes = READ_NODES.predicate(request, await request.permissions())();
    return json({ ...shapes.encodeRoutes(isVisible, seesNodes), Index: read.index }, readHeaders(read));
  },
});
