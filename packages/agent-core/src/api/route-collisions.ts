import type { AnyHttpRoute, HttpRouteContribution } from '@steppe/http';
import { RouteTable, samplePath } from '@steppe/http/internal';
import type { AddedServices } from '../di/wiring/added-services.js';
import { RENAME_ADVICE, WiringProblem } from '../di/wiring/wiring-problem.js';
import { nameOf } from './added-routes.js';

const RESERVED = '/v1/steppe/';

/** Finds the extensions whose Express routes match a method and path. The API is mounted before those routes. */
type ExpressOwners = (methods: readonly string[], path: string) => readonly string[];

interface Owned {
  readonly route: AnyHttpRoute;
  /** The module that has added the route, or `undefined` for a built-in route. */
  readonly origin: string | undefined;
}

/**
 * Refuses added routes that claim the requests of another route, because only one of the two would get them.
 * @throws WiringProblem naming each of them
 */
export function checkRouteCollisions(
  contributions: readonly HttpRouteContribution[],
  services: AddedServices,
  expressOwners: ExpressOwners,
): void {
  const all = contributions.flatMap((each) => each.routes.map((route) => ({ route, origin: services.originOf(each) })));
  const problems = [
    ...all.flatMap((each, at) => collisionOf(each, all, at) ?? []),
    ...all
      .filter(({ origin }) => origin === undefined || !services.knowsBuiltIns)
      .flatMap((each) => expressCollisions(each, expressOwners)),
  ];
  if (problems.length > 0) throw new WiringProblem(`${problems.join('; ')}. ${RENAME_ADVICE}`);
  for (const { route, origin } of services.knowsBuiltIns ? all : []) {
    if (origin !== undefined && route.path.startsWith(RESERVED))
      services.warnings.nameReserved(`${origin}: route ${route.path}`);
  }
}

/** Added patterns may overlap each other, because the more specific one wins, but may not differ only in their parameters. */
function collisionOf({ route, origin }: Owned, all: readonly Owned[], position: number): string | undefined {
  if (origin === undefined) return undefined;
  const table = new RouteTable([{ routes: [route] }]);
  const overlaps = (other: Owned, at: number): boolean =>
    other.origin === undefined
      ? !isCatchAll(route) && table.match(samplePath(other.route.path)) !== undefined
      : at < position && shapeOf(other.route) === shapeOf(route);
  const rival = all.find((other, at) => overlaps(other, at) && competes(route, other.route));
  return rival && `${origin}: route ${nameOf(route)} collides with ${describe(rival)}`;
}

function expressCollisions(owned: Owned, expressOwners: ExpressOwners): readonly string[] {
  const { methods, path } = owned.route;
  return expressOwners(methods === 'any' ? ['GET', 'PUT', 'POST', 'DELETE'] : methods, samplePath(path))
    .filter((origin) => origin !== owned.origin)
    .map((origin) => `${origin}: an Express route collides with ${describe(owned)}`);
}

const describe = ({ route, origin }: Owned): string =>
  origin === undefined ? `the built-in route ${nameOf(route)}` : `the route ${nameOf(route)} of ${origin}`;

const shapeOf = ({ path }: AnyHttpRoute): string => path.replaceAll(/:\w+/g, ':');

/** Whether a route is a fallback such as `/v1/*`, which is meant for requests that no other route answers. */
const isCatchAll = ({ path }: AnyHttpRoute): boolean => /^(\/v1)?\/[:*]/.test(path);

/**
 * Whether two overlapping routes compete for requests. Routes with the same path can share it by method, but if their
 * patterns differ, only one of them gets a request.
 */
const competes = ({ path, methods }: AnyHttpRoute, other: AnyHttpRoute): boolean =>
  other.path !== path ||
  methods === 'any' ||
  other.methods === 'any' ||
  other.methods.some((each) => methods.includes(each));
