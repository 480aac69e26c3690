import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { JOB_CHILDREN } from '@steppe/state/internal';
import { Launches } from '../testing/launches.js';
import type { DispatchRequest } from './dispatch-request.js';

let region: Launches;
beforeEach(async () => {
  region = new Launches();
  await region.start();
});
afterEach(() => region.stop());

const dispatch = (request: Partial<DispatchRequest> = {}) =>
  region.dispatches.dispatch(
    region.key,
    { payload: '', meta: {}, idPrefix: '', priority: 0, idempotencyToken: '', ...request },
    { isManagement: false },
  );
const payloadOf = (bytes: number): string => Buffer.alloc(bytes, 'x').toString('base64');

test('a dispatch registers a copy with the payload and metadata of the request, and its evaluation', async () => {
  await region.submit({ ParameterizedJob: { MetaRequired: ['who'] }, Meta: { who: 'nobody', why: 'it must' } });
  const { jobId, evalId, index } = await dispatch({
    payload: 'aGVsbG8K',
    meta: { who: 'me' },
    idPrefix: 'x',
    priority: 70,
  });
  expect(jobId).toMatch(/^nightly\/dispatch-x-1000-[0-9a-f]{8}$/);
  expect(region.children()).toMatchObject([
    {
      id: jobId,
      name: jobId,
      parentId: 'nightly',
      dispatched: true,
      payload: 'aGVsbG8K',
      meta: { who: 'me', why: 'it must' },
      priority: 70,
      createIndex: index,
    },
  ]);
  expect(region.evaluations()).toMatchObject([
    { id: evalId, jobId, triggeredBy: 'job-register', priority: 70, createIndex: index },
  ]);
  expect(region.state.snapshot().get(JOB_CHILDREN, 'default/nightly')).toMatchObject({ pending: 1 });
});

test('concurrent dispatches of one job share a commit, and are all counted', async () => {
  await region.submit({ ParameterizedJob: {} });
  const indexes = new Set((await Promise.all([dispatch(), dispatch(), dispatch()])).map(({ index }) => index));
  expect(indexes.size).toBe(1);
  const [index = 0] = indexes;
  expect(region.state.snapshot().get(JOB_CHILDREN, 'default/nightly')).toMatchObject({
    pending: 3,
    createIndex: index,
  });
  const stored = region.state
    .commitsAfter(index - 1)?.[0]
    ?.mutations.filter(({ table }) => table === JOB_CHILDREN.name);
  expect(stored).toMatchObject([{ createIndex: 0, value: expect.stringContaining('"pending":3') }]);
});

describe('a request with the token of an earlier one', () => {
  beforeEach(() => region.submit({ ParameterizedJob: {} }));

  test('gets the job of the earlier one, even if both arrive at once', async () => {
    const all = await Promise.all([1, 2, 3].map(() => dispatch({ idempotencyToken: 'once' })));
    const [first] = all;
    expect(region.children()).toHaveLength(1);
    expect(all.map(({ jobId, jobCreateIndex }) => [jobId, jobCreateIndex])).toEqual(
      all.map(() => [first?.jobId, region.children()[0]?.createIndex]),
    );
    expect(all.map(({ evalId }) => evalId !== '')).toEqual([true, false, false]);
    expect(await dispatch({ idempotencyToken: 'once' })).toMatchObject({
      jobId: first?.jobId,
      jobCreateIndex: first?.index,
      evalId: '',
      evalCreateIndex: 0,
    });
  });

  test('launches again once the earlier job is deleted', async () => {
    const { jobId: id } = await dispatch({ idempotencyToken: 'once' });
    const options = { purge: true, evalPriority: 0, noShutdownDelay: false };
    await region.jobs.deregister({ namespace: 'default', id }, options);
    expect((await dispatch({ idempotencyToken: 'once' })).jobId).not.toBe(id);
  });
});

test('a dispatch of a periodic job makes a periodic job, whose launches get the payload', async () => {
  await region.submit({ ParameterizedJob: {}, Periodic: { Specs: ['*/10 * * * * * *'] } });
  await region.settle(20_000);
  expect(region.children()).toEqual([]);
  const { jobId, evalId } = await dispatch({ payload: 'aGVsbG8K' });
  expect(evalId).toBe('');
  await region.settle(10_000);
  expect(region.children()).toMatchObject([{ id: jobId, status: 'running' }]);
  expect(region.children({ namespace: 'default', id: jobId })).toMatchObject([
    { id: `${jobId}/periodic-1030`, parentId: jobId, payload: 'aGVsbG8K', status: 'pending' },
  ]);
});

describe('a dispatch is refused', () => {
  test.each<[object, Partial<DispatchRequest>, string]>([
    [{}, {}, 'Specified job "nightly" is not a parameterized job'],
    [{ Payload: 'required' }, { meta: { x: '' } }, 'Payload is not provided but required by parameterized job'],
    [{ Payload: 'forbidden' }, { payload: payloadOf(1) }, 'Payload provided but forbidden by parameterized job'],
    [{ Payload: 'optional' }, { payload: payloadOf(16_385) }, 'Payload exceeds maximum size; 16385 > 16384'],
    [
      { MetaRequired: ['b', 'a'] },
      { meta: { y: '', x: '' }, priority: 200 },
      'Dispatch request included unpermitted metadata keys: [x y]',
    ],
    [{ MetaRequired: ['b', 'a'] }, { priority: 200 }, 'Dispatch did not provide required meta keys: [a b]'],
    [{ Payload: '' }, { priority: 200 }, 'dispatch job priority must be between [1, 100]'],
    [{ Payload: '' }, { idPrefix: 'a b' }, 'IdPrefixTemplate contains a space or a null character'],
  ])('for %j with %j', async (parameters, request, problem) => {
    const isParameterized = Object.keys(parameters).length > 0;
    await region.submit(isParameterized ? { ParameterizedJob: parameters } : {});
    await expect(dispatch(request)).rejects.toThrow(problem);
    expect(region.children()).toEqual([]);
  });

  test('for a job that is unknown or stopped, but not for a payload of exactly 16 KiB', async () => {
    await expect(dispatch()).rejects.toThrow('parameterized job not found');
    await region.submit({ ParameterizedJob: {} });
    await dispatch({ payload: payloadOf(16_384) });
    await region.jobs.deregister(region.key, { purge: false, evalPriority: 0, noShutdownDelay: false });
    await expect(dispatch()).rejects.toThrow('Specified job "nightly" is stopped');
  });
});
