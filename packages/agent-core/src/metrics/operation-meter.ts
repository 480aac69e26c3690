import type { AnyHttpRoute, HttpRouteContribution } from '@steppe/http';
import { whenReady } from '@steppe/http/internal';
import type { RpcContribution, RpcEndpoint } from '@steppe/rpc';
import type { Clock, Metrics } from '@steppe/runtime';
import type { OperationNames } from './operation-names.js';
import { OPERATION_NAMES } from './operation-names.js';

/** Complete names, composed once for each operation. */
interface Series {
  readonly counter: string;
  readonly isQuery: boolean;
  readonly timer: string | undefined;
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
