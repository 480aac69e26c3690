import { json } from '@steppe/agent';
import * as agent from '@steppe/agent/di';
import { AllocationHook, Fingerprinter, TaskDriver } from '@steppe/client/di';
import * as extension from '@steppe/extension';
import { LogSink, LogSource, RecordSink } from '@steppe/log-stream/di';
import { ProfileContribution } from '@steppe/profiling/di';
import { EventSource, SearchContext } from '@steppe/region-api/di';
import { ReverseRpcContribution, RpcContribution } from '@steppe/rpc/di';
import { MetricSink, MetricSource, Startable } from '@steppe/runtime/di';
import { SchedulerContribution } from '@steppe/scheduler/di';
import { ServiceFollower } from '@steppe/services/di';
import { defineTable } from '@steppe/state';
import { NODES } from '@steppe/state/internal';
import { StateTable } from '@steppe/state/di';

/** A contribution point, with what an extension in plain JavaScript can get right and wrong. */
export interface Row {
  readonly token: unknown;
  /** The smallest valid contribution: none of its members may be missing. */
  readonly valid: Readonly<Record<string, unknown>>;
  /** Members that keep the agent from starting, by a part of the error. */
  readonly mistakes?: Readonly<Record<string, object>>;
  /** For each method whose result is used: a wrong result, and a part of the error. */
  readonly results?: Readonly<Record<string, readonly [result: unknown, message: string]>>;
}

const name = 'acme';
const nothing = (): undefined => undefined;
const route = { path: '/v1/acme', methods: ['GET'], summary: 'A route.', handle: () => json(1) };
const routeWith = (members: object): object => ({ routes: [{ ...route, ...members }] });
const endpoints: Omit<Row, 'token'> = {
  valid: { endpoints: [] },
  mistakes: { 'endpoints[0].method must be an object': { endpoints: [{ handle: nothing }] } },
};
const sink: Omit<Row, 'token'> = { valid: { write: nothing }, mistakes: { 'level must be one of': { level: 'loud' } } };

/** All contribution points of an agent, by the name of their token. */
export const ROWS: Readonly<Record<string, Row>> = {
  AclResource: { token: extension.AclResource, valid: { name, capabilities: ['approve'] } },
  AllocationHook: {
    token: AllocationHook,
    valid: { name, attach: nothing },
    results: { attach: [{ setup: nothing }, 'attach() has the unknown member setup; did you mean setUp?'] },
  },
  Authenticator: {
    token: extension.Authenticator,
    valid: { name, authenticate: nothing },
    results: { authenticate: [{ name, expiresAt: 1 }, 'unknown member expiresAt; did you mean expiresAtMs?'] },
  },
  ConsoleEntry: {
    token: extension.ConsoleEntry,
    valid: { name, title: 'A', url: 'https://example.com' },
    mistakes: { 'did you mean requires?': { require: 'NodeRead' } },
  },
  ErrorTable: {
    token: agent.ErrorTable,
    valid: {},
    mistakes: { 'ACME.status must be an HTTP status, but is a string': { ACME: { status: '400' } } },
  },
  EventSource: {
    token: EventSource,
    valid: { table: name, written: () => [], deleted: nothing },
    results: { written: [[{}], 'written()[0].Topic must be a string'], deleted: [1, 'deleted() must be an object'] },
  },
  EventSubscriber: {
    token: extension.EventSubscriber,
    valid: { name, topics: ['Job'], handle: nothing },
    mistakes: { 'did you mean handleGap?': { handleGaps: nothing } },
  },
  ExpressContribution: {
    token: agent.ExpressContribution,
    valid: { mount: nothing },
    mistakes: {
      'order must be a number, but is a string': { order: 'first' },
      'mount() failed: .*JSON': { mount: () => JSON.parse('') as unknown },
      'did you mean order? If not, rename it, or set order too': { orders: 1 },
    },
  },
  Fingerprinter: {
    token: Fingerprinter,
    valid: { name, fingerprint: () => ({ attributes: {} }) },
    results: { fingerprint: [{ attributes: { gpus: 2 } }, 'fingerprint().attributes.gpus must be a string'] },
  },
  HealthCheck: {
    token: agent.HealthCheck,
    valid: { name, role: 'server', check: () => ({ ok: true, message: 'ok' }) },
    mistakes: { 'role must be one of "server", "client"': { role: 'worker' } },
    results: { check: [{ ok: 'false', message: '' }, 'check().ok must be a boolean, but is a string'] },
  },
  HttpRouteContribution: {
    token: agent.HttpRouteContribution,
    valid: routeWith({ acl: undefined }) as Row['valid'],
    mistakes: {
      'route /v1/acme has no member acl': routeWith({}),
      'route /v1/acme has the unknown member requires': routeWith({ acl: undefined, requires: ['Mgmt'] }),
      'unknown member acls; did you mean acl?': routeWith({ acls: {} }),
      'acl must be an object, but is null': routeWith({ acl: null }),
      'acl.requires must be an array, but is a string': routeWith({ acl: { requires: 'Mgmt' } }),
      'acl.requires[0] must be the name of an ACL check': routeWith({ acl: { requires: ['Admin'] } }),
      'acl.requires[0] must be an object, but is undefined': routeWith({ acl: { requires: [undefined] } }),
      'acl has the unknown member strikt': routeWith({ acl: { requires: [], strikt: true } }),
      '{id}: path has an unsupported pattern': routeWith({ acl: undefined, path: '/v1/acme/{id}' }),
      ':b: path has an unsupported pattern': routeWith({ acl: undefined, path: '/v1/acme/:a/:b' }),
      'rest: path has an unsupported pattern': routeWith({ acl: undefined, path: '/v1/acme/*rest' }),
      'methods[0] must be one of': routeWith({ acl: undefined, methods: ['get'] }),
      'answeredBy must be an object': routeWith({ acl: undefined, answeredBy: 'leader' }),
    },
  },
  JobAdmission: {
    token: extension.JobAdmission,
    valid: { name, admit: nothing },
    mistakes: { 'did you mean timeoutMs?': { timeout: 5 } },
    results: { admit: [{ refusal: ['no'] }, 'admit() has the unknown member refusal'] },
  },
  JoinProvider: {
    token: extension.JoinProvider,
    valid: { name, discover: () => [] },
    mistakes: { 'keys must be an array': { keys: 'tag' } },
    results: { discover: [[1], 'discover()[0] must be a string'] },
  },
  LogSink: { token: LogSink, ...sink },
  LogSource: {
    token: LogSource,
    valid: { name, open: () => [] },
    results: { open: ['text', 'open() must be an async iterable'] },
  },
  MetricSink: { token: MetricSink, valid: { name, write: nothing } },
  MetricSource: { token: MetricSource, valid: { name, collect: nothing } },
  PlacementRule: {
    token: extension.PlacementRule,
    valid: { name, score: () => 0 },
    mistakes: { 'did you mean isFeasible?': { isFeasable: () => false } },
    results: {
      appliesTo: [Promise.resolve(true), 'appliesTo() returned a promise, but must be synchronous'],
      isFeasible: [undefined, 'isFeasible() must be a boolean'],
      score: [Number.NaN, 'score() must be a number from -1 to 1, but is NaN'],
    },
  },
  ProfileContribution: {
    token: ProfileContribution,
    valid: { name, collect: () => '' },
    results: { collect: [{}, 'collect().sampleTypes must be an array'] },
  },
  RecordSink: { token: RecordSink, ...sink },
  Reloadable: { token: agent.Reloadable, valid: { name, reload: nothing } },
  ReverseRpcContribution: { token: ReverseRpcContribution, ...endpoints },
  RpcContribution: { token: RpcContribution, ...endpoints },
  SchedulerContribution: { token: SchedulerContribution, valid: { type: name, process: nothing } },
  SearchContext: {
    token: SearchContext,
    valid: { name, table: NODES, isOpen: () => true, ids: () => [] },
    results: {
      isOpen: [Promise.resolve(false), 'isOpen() returned a promise'],
      ids: ['id', 'ids() must be an array or another iterable'],
      names: [undefined, 'names() must be an array or another iterable'],
    },
  },
  SecretProvider: {
    token: extension.SecretProvider,
    valid: { name, read: nothing },
    results: { read: [{ values: new Map() }, 'read().values must be an object, but is an instance of Map'] },
  },
  ServerFinder: {
    // Not a public token.
    token: Symbol.for('@steppe/client/ServerFinder'),
    valid: { find: () => [] },
    results: { find: [undefined, 'find() must be an async iterable'] },
  },
  ServiceFollower: {
    token: ServiceFollower,
    valid: { follow: () => ({ offer: nothing }) },
    results: { follow: [{}, 'follow().offer must be a function'] },
  },
  Startable: {
    token: Startable,
    valid: { name, phase: 'work', start: nothing, stop: nothing },
    mistakes: { 'phase must be one of': { phase: 'ready' } },
  },
  StateTable: {
    token: StateTable,
    valid: { ...defineTable({ name, key: () => 'key' }) },
    mistakes: { 'indexes.team must be an object, but is a function': { indexes: { team: nothing } } },
    results: { key: [undefined, 'key() must be a well-formed string, but is undefined'] },
  },
  StatsSection: {
    token: agent.StatsSection,
    valid: { name, read: () => ({}) },
    results: { read: [{ count: 1 }, 'read().count must be a string, but is a number'] },
  },
  TaskDriver: {
    token: TaskDriver,
    valid: { name, fingerprint: nothing, start: nothing, recover: nothing },
    mistakes: { 'configSchema must be a Standard Schema': { configSchema: { type: 'object' } } },
    results: {
      abilitiesFor: [{ fileSystem: 'image' }, 'abilitiesFor().fileSystem must be one of'],
      fingerprint: [{ attributes: {} }, 'fingerprint().detected must be a boolean'],
      start: [{ handle: { since: new Date(0) } }, 'start().handle.since cannot be stored as JSON'],
      recover: [{ handle: {} }, 'recover().exit must be a promise'],
      find: [null, 'find() must be an object, but is null'],
    },
  },
  TaskLogSink: {
    token: extension.TaskLogSink,
    valid: { name, write: nothing },
    mistakes: {
      'handleGap must be a function': { handleGap: true },
      'timeoutMs must be a number from 1': { timeoutMs: 0 },
      'name must be 1 to 128 letters': { name: 'two words' },
    },
  },
  TemplateFunction: {
    token: extension.TemplateFunction,
    valid: { name, call: () => '' },
    results: { call: [{ keys: new Set() }, 'call() must be a JSON value'] },
  },
};
