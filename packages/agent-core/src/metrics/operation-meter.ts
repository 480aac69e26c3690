import type { AnyHttpRoute, HttpRouteContribution } from '@steppe/http';
import { whenReady } from '@steppe/http/internal';
import type { RpcContribution, RpcEndpoint } from '@steppe/rpc';
import type { Clock, Metrics } from '@steppe/runtime';

/** Operations by route, or by RPC method name. */
const OPERATION_NAMES: Readonly<Record<string, OperationNames>> = {
  'GET /v1/jobs': { rate: 'job.list', timer: 'job.list' },
  'PUT /v1/jobs': { rate: 'job.write', timer: 'job.register' },
  'GET /v1/job/:id+': { rate: 'job.read', timer: 'job.get_job' },
  'PUT /v1/job/:id+': { rate: 'job.write', timer: 'job.register' },
  'DELETE /v1/job/:id+': { rate: 'job.write', timer: 'job.deregister' },
  'GET /v1/job/:id+/versions': { rate: 'job.read', timer: 'job.get_job_versions' },
  'GET /v1/job/:id+/deployment': { rate: 'job.read', timer: 'job.latest_deployment' },
  'GET /v1/job/:id+/deployments': { rate: 'job.list', timer: 'job.deployments' },
  'GET /v1/job/:id+/summary': { rate: 'job.read', timer: 'job_summary.get_job_summary' },
  'GET /v1/job/:id+/allocations': { rate: 'job.list', timer: 'job.allocations' },
  'GET /v1/job/:id+/evaluations': { rate: 'job.list', timer: 'job.evaluations' },
  'PUT /v1/job/:id+/stable': { rate: 'job.write', timer: 'job.stable' },
  'PUT /v1/job/:id+/versions/:tag/tag': { rate: 'job.write', timer: 'job.tag_version' },
  'DELETE /v1/job/:id+/versions/:tag/tag': { rate: 'job.write', timer: 'job.tag_version' },
  'PUT /v1/job/:id+/plan': { rate: 'job.write', timer: 'job.plan' },
  'PUT /v1/job/:id+/evaluate': { rate: 'job.write', timer: 'job.evaluate' },
  'PUT /v1/job/:id+/revert': { rate: 'job.write', timer: 'job.revert' },
  'PUT /v1/job/:id+/scale': { rate: 'job.write', timer: 'job.scale' },
  'GET /v1/allocations': { rate: 'alloc.list', timer: 'alloc.list' },
  'GET /v1/allocation/:id': { rate: 'alloc.read', timer: 'alloc.get_alloc' },
  'PUT /v1/allocation/:id/stop': { rate: 'alloc.write', timer: 'alloc.stop' },
  'GET /v1/deployments': { rate: 'deployment.list', timer: 'deployment.list' },
  'GET /v1/deployment/:id': { rate: 'deployment.read', timer: 'deployment.get_deployment' },
  'GET /v1/deployment/allocations/:id': { rate: 'deployment.list', timer: 'deployment.allocations' },
  'PUT /v1/deployment/promote/:id': { rate: 'deployment.write', timer: 'deployment.promote' },
  'PUT /v1/deployment/pause/:id': { rate: 'deployment.write', timer: 'deployment.pause' },
  'PUT /v1/deployment/fail/:id': { rate: 'deployment.write', timer: 'deployment.fail' },
  'PUT /v1/deployment/allocation-health/:id': { rate: 'deployment.write', timer: 'deployment.set_alloc_health' },
  'PUT /v1/deployment/unblock/:id': { rate: 'deployment.write', timer: 'deployment.unblock' },
  'GET /v1/evaluations': { rate: 'eval.list', timer: 'eval.list' },
  'GET /v1/evaluation/:id': { rate: 'eval.read', timer: 'eval.get_eval' },
  'GET /v1/evaluation/:id/allocations': { rate: 'eval.list', timer: 'eval.allocations' },
  'GET /v1/nodes': { rate: 'node.list', timer: 'client.list' },
  'GET /v1/node/:id': { rate: 'node.read', timer: 'client.get_node' },
  'GET /v1/node/:id/allocations': { rate: 'node.list', timer: 'client.get_allocs' },
  'PUT /v1/node/:id/drain': { rate: 'node.write', timer: 'client.update_drain' },
  'PUT /v1/node/:id/eligibility': { rate: 'node.write', timer: 'client.update_eligibility' },
  'GET /v1/status/leader': { rate: 'status.read' },
  'GET /v1/status/peers': { rate: 'status.list' },
  'Node.Register': { rate: 'node.write', timer: 'client.register' },
  'Node.UpdateStatus': { rate: 'node.write', timer: 'client.update_status' },
  'Node.UpdateAlloc': { rate: 'node.write', timer: 'client.update_alloc' },
  'Node.GetClientAllocs': { rate: 'node.list', timer: 'client.get_client_allocs' },
  'Alloc.GetAllocs': { rate: 'alloc.list', timer: 'alloc.get_allocs' },
  'Alloc.SignIdentities': { rate: 'alloc.write' },
  'Status.Ping': { rate: 'status.read' },
};

/** Complete names, composed once for each operation. */
interface Series {
  readonly counter: string;
  readonly isQuery: boolean;
  readonly timer: string | undefined;
}

/** Names under which Nomad measures an operation. */
interface OperationNames {
  /** Counter `nomad.rpc.<rate>`; ends with `read`, `list` or `write`. */
  readonly rate: string;
  /** Sample `nomad.<timer>`, milliseconds. */
  readonly timer?: string;
}

const seriesOf = ({ rate, timer }: OperationNames): Series => ({
  counter: `nomad.rpc.${rate}`,
  isQuery: !rate.endsWith('.write'),
  timer: timer === undefined ? undefined : `nomad.${timer}`,
});

/** Measures operations under Nomad's names, on the agent that executes them. */
export class OperationMeter {
  readonly #deps: { readonly metrics: Metrics; readonly clock: Clock };

  constructor(deps: { readonly metrics: Metrics; readonly clock: Clock }) {
    this.#deps = deps;
  }

  measuredRoutes({ routes }: HttpRouteContribution): HttpRouteContribution {
    return { routes: routes.map((route) => this.#measuredRoute(route)) };
  }

  measuredEndpoints({ endpoints }: RpcContribution): RpcContribution {
    return { endpoints: endpoints.map((endpoint) => this.#measuredEndpoint(endpoint)) };
  }

  #measuredRoute(route: AnyHttpRoute): AnyHttpRoute {
    const names = OPERATION_NAMES[`${route.methods[0]} ${route.path}`];
    if (names === undefined) return route;
    const series = seriesOf(names);
    return { ...route, handle: (request) => this.#measure(series, () => route.handle(request)) };
  }

  #measuredEndpoint(endpoint: RpcEndpoint): RpcEndpoint {
    const names = OPERATION_NAMES[endpoint.method.name];
    if (names === undefined || !('handle' in endpoint)) return endpoint;
    const { method } = endpoint;
    const series = seriesOf(names);
    return {
      method,
      handle: async (request, context) => this.#measure(series, () => endpoint.handle(request, context)),
    };
  }

  #measure<T>({ counter, isQuery, timer }: Series, handle: () => T | Promise<T>): T | Promise<T> {
    const { metrics, clock } = this.#deps;
    metrics.incrCounter(counter);
    if (isQuery) metrics.incrCounter('nomad.rpc.query');
    if (timer === undefined) return handle();
    const startedMs = clock.monotonic();
    return whenReady(handle(), (result) => {
      metrics.addSample(timer, clock.monotonic() - startedMs);
      return result;
    });
  }
}
