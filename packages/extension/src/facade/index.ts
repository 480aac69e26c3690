// Names of other packages that common extensions need. Each is for ever, so add only what an example of the manual uses.
export { ContainerModule, inject, injectable, multiInject, postConstruct, preDestroy } from 'inversify';
export { injectOptional } from './inject-optional.js';

export { Clock, Logger, Metrics, MetricSink, Startable } from '@steppe/runtime/di';
export type { LogFields, MetricPoint, Phase } from '@steppe/runtime';
export { LogSink } from '@steppe/log-stream/di';

export { apiError, bytes, defineRoute, empty, json, plainText, shapes, stream } from '@steppe/http';
export type { ApiRequest, Reply } from '@steppe/http';

export { Leadership, StateStore, StateTable } from '@steppe/state/di';
export { defineTable } from '@steppe/state';
export type { RowIndexes, Table } from '@steppe/state';

export { AllocationHook, TaskDriver } from '@steppe/client/di';
export type { AllocHookContext, AttachedHook, RunningTask, TaskExit, TaskHook, TaskStart } from '@steppe/client';

export type { Job, Task, TaskGroup } from '@steppe/domain';
