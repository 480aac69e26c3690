import { expect, test } from '@jest/globals';
import type { Event } from '@steppe/api';
import { withEvents } from './event-lines.js';

const event = (Index: number, Type: string, Payload: object): Event => ({ Index, Type, Payload }) as Event;
const JOB = { ID: 'web', Namespace: 'default', ParentID: '', CreateIndex: 1, Version: 0 };
const submitted = (index: number, changes: object = {}): Event =>
  event(index, 'JobRegistered', { Job: { ...JOB, JobModifyIndex: index, SubmitTime: index * 1e6, ...changes } });
const deployed = (index: number, Status: string): Event =>
  event(index, 'PlanResult', {
    Deployment: {
      JobID: 'web',
      Namespace: 'default',
      JobCreateIndex: 1,
      JobVersion: 0,
      Status,
      CreateTime: 2e6,
      ModifyTime: index * 1e6,
    },
  });

test('a release has one line, which a replay does not take back', () => {
  const start = [submitted(1), deployed(2, 'running'), deployed(3, 'running')];
  expect(withEvents([], start)).toMatchObject([{ text: 'Deployment of version 0 started', atMs: 2 }]);
  const lines = withEvents(withEvents([], start), [deployed(9, 'successful')]);
  expect(lines).toMatchObject([{ text: 'Version 0 deployed', atMs: 9 }]);
  expect(withEvents(lines, start)).toEqual(lines);
});

test('launches, garbage collection and changes of nodes without an event have no line', () => {
  const node = { Events: [{ CreateIndex: 1, Message: 'Node registered' }] };
  const events = [
    submitted(2, { ParentID: 'web', ID: 'web/periodic-2' }),
    event(3, 'JobBatchDeregistered', { Job: JOB, Deleted: true }),
    event(4, 'NodeRegistration', { Node: node }),
  ];
  expect(withEvents([], events)).toEqual([]);
});

test('only the newest lines are kept, and a purge is placed without a time', () => {
  const lines = withEvents(
    [],
    Array.from({ length: 30 }, (_, at) => submitted(at + 1, { ID: `job-${at + 1}` })),
  );
  const purge = event(31, 'JobDeregistered', { Job: { ...JOB, SubmitTime: 0 }, Deleted: true });
  const after = withEvents(lines, [purge]);
  expect(after).toHaveLength(8);
  expect(after.slice(0, 2)).toMatchObject([{ text: 'Job purged', isUndated: true }, { subject: 'job-30' }]);
});
