import { similarWord } from '@steppe/values';
import {
  Authenticator,
  ConsoleEntry,
  EventSubscriber,
  JobAdmission,
  PlacementRule,
  SecretProvider,
  TemplateFunction,
} from '@steppe/extension';
import type { ServiceIdentifier } from 'inversify';
import { HttpRouteContribution } from '../tokens.js';

interface Members {
  readonly method?: string;
  /** Members whose absence is not an error, so that a misspelling would go unnoticed. */
  readonly optional: readonly string[];
}

const POINTS: ReadonlyMap<ServiceIdentifier, Members> = new Map<ServiceIdentifier, Members>([
  [Authenticator, { method: 'authenticate', optional: ['order'] }],
  [ConsoleEntry, { optional: ['requires', 'group', 'order'] }],
  [EventSubscriber, { method: 'handle', optional: ['handleGap', 'timeoutMs'] }],
  [JobAdmission, { method: 'admit', optional: ['order', 'timeoutMs'] }],
  [PlacementRule, { optional: ['appliesTo', 'isFeasible', 'score'] }],
  [SecretProvider, { method: 'read', optional: ['version'] }],
  [TemplateFunction, { method: 'call', optional: ['ttlMs'] }],
]);
const ROUTE: Members = { optional: ['acl', 'answeredBy', 'confidential', 'describes', 'mutates'] };

const TOKEN_NAMES: ReadonlySet<string> = new Set(
  [...POINTS.keys(), HttpRouteContribution].map((token) => /\b(\w+)\)$/.exec(String(token))?.[1] ?? ''),
);

/** Finds a mistake that the type checker would have found, for extensions in JavaScript. */
export function tokenProblem(service: unknown): string | undefined {
  if (service === undefined) return 'a token is undefined; check the spelling of its import';
  if (typeof service !== 'string' || !TOKEN_NAMES.has(service)) return undefined;
  return `"${service}" is a string; import the token ${service} instead`;
}

/** Finds a missing method or a misspelt member of a contribution. */
export function contributionProblem(service: ServiceIdentifier, contribution: unknown): string | undefined {
  if (service !== HttpRouteContribution) return memberProblem(contribution, POINTS.get(service));
  const { routes } = Object(contribution) as { readonly routes?: unknown };
  if (!Array.isArray(routes)) return undefined;
  return routes.map((route) => memberProblem(route, ROUTE)).find((problem) => problem !== undefined);
}

function memberProblem(value: unknown, members: Members | undefined): string | undefined {
  if (members === undefined || typeof value !== 'object' || value === null) return undefined;
  const { method, optional } = members;
  if (method !== undefined && typeof Reflect.get(value, method) !== 'function') return `${method} must be a function`;
  // An instance of a class has fields of its own, which may resemble any name.
  if (value.constructor?.name !== 'Object') return undefined;
  const absent = optional.filter((name) => !(name in value));
  for (const key of Object.keys(value).filter((name) => !optional.includes(name) && name !== method)) {
    const similar = similarWord(key, absent);
    if (similar !== undefined) return `unknown member ${key}; did you mean ${similar}?`;
  }
  return undefined;
}
