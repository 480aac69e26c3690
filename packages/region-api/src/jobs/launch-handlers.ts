import { json, type ApiRequest, type Reply, type RouteHandlers } from '@steppe/http';
import type { DispatchRequest, JobDispatches, PeriodicJobs } from '@steppe/region/internal';
import { writeAsAuthor } from './job-author.js';
import { DISPATCH_BODY, keyOf, PAYLOAD_BODY } from './job-requests.js';
import type { LAUNCH_ROUTES } from './launch-contract.js';

interface LaunchHandlersDeps {
  readonly periodic: PeriodicJobs;
  readonly dispatches: JobDispatches;
}

export function launchHandlers({ periodic, dispatches }: LaunchHandlersDeps): RouteHandlers<typeof LAUNCH_ROUTES> {
  async function dispatch(request: ApiRequest, given: Omit<DispatchRequest, 'idempotencyToken'>): Promise<Reply> {
    const idempotencyToken = request.query.get('idempotency_token');
    const { jobId, evalId, evalCreateIndex, jobCreateIndex, index } = await writeAsAuthor(request, (author) =>
      dispatches.dispatch(keyOf(request), { ...given, idempotencyToken }, author),
    );
    return written(
      { DispatchedJobID: jobId, EvalID: evalId, EvalCreateIndex: evalCreateIndex, JobCreateIndex: jobCreateIndex },
      index,
    );
  }

  return {
    forcePeriodic: async (request) => {
      const { evalId, evalCreateIndex, index } = await writeAsAuthor(request, (author) =>
        periodic.force(keyOf(request), author),
      );
      return written({ EvalID: evalId, EvalCreateIndex: evalCreateIndex }, index);
    },

    dispatch: async (request) => dispatch(request, await DISPATCH_BODY.read(request)),

    dispatchPayload: async (request) => {
      const payload = await PAYLOAD_BODY.read(request);
      return dispatch(request, { payload, meta: {}, idPrefix: '', priority: 0 });
    },
  };
}

const written = (fields: object, index: number): Reply =>
  json({ ...fields, Index: index }, { 'X-Nomad-Index': `${index}` });
