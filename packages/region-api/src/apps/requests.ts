import { flag, integer, list, optional, text, type JobKey } from '@steppe/domain';
import { textMap, wireSchema } from '@steppe/domain/internal';
import { jsonBody, type ApiRequest } from '@steppe/http';
import { decodedBody, fieldsByLowerCaseName, namespaceOf, RequestBody } from '@steppe/http/internal';
import { isObject } from '@steppe/values/internal';
import { decodeRegister, readJobJson } from '../jobs/job-requests.js';
import { appError } from './errors.js';
import { RELEASE_REQUEST, REVERT_REQUEST, UPDATE_REQUEST } from './schemas.js';

const KINDS = ['code', 'values', 'revert'] as const;
const MAX_CRON_JOBS = 100;
const MAX_RECORDED_BYTES = 64 * 1_024;
const MAX_LABEL_LENGTH = 200;

const VOLUME_WIRE = wireSchema({ name: text('Name'), source: text('Source'), id: text('ID'), nodeId: text('NodeID') });
const UPDATE_WIRE = wireSchema({ initialValues: textMap('InitialValues'), volumes: list('Volumes', VOLUME_WIRE) });
const RELEASE_WIRE = wireSchema({
  enforceIndex: integer('JobModifyIndex'),
  kind: text('Kind'),
  revertOf: optional(integer('RevertOf')),
  revertsValues: flag('RevertValues'),
  commit: text('Commit'),
  claimedAuthor: text('Author'),
});
const REVERT_WIRE = wireSchema({
  version: optional(integer('Version')),
  keepValues: optional(flag('KeepValues')),
  enforceIndex: optional(integer('JobModifyIndex')),
});

/** The service job of the app in the path of a request. */
export const appKeyOf = ({ path, query }: Pick<ApiRequest, 'path' | 'query'>): JobKey => ({
  namespace: namespaceOf(query),
  id: path['name'] ?? '',
});

export const UPDATE_BODY = decodedBody(
  UPDATE_REQUEST,
  (body) => {
    const json = jsonBody(body);
    const { initialValues, volumes } = UPDATE_WIRE.decode(json, 'Request');
    const has = (name: string): boolean => (fieldsByLowerCaseName(json)?.get(name) ?? null) !== null;
    check(
      volumes.every(({ name }) => name !== ''),
      'each of Volumes needs a Name',
    );
    const steps = fieldsByLowerCaseName(json)?.get('succeededsteps') ?? [];
    check(Array.isArray(steps) && steps.length === 0, 'SucceededSteps can only be emptied');
    return {
      ...(has('initialvalues') && { initialValues }),
      ...(has('volumes') && { volumes }),
      ...(has('succeededsteps') && { succeededSteps: [] }),
    };
  },
  { limits: { maxBytes: MAX_RECORDED_BYTES } },
);

export const RELEASE_BODY = new RequestBody({
  shape: RELEASE_REQUEST,
  read: async (request) => {
    const json = await readJobJson(request);
    const { job, submission, warnings } = decodeRegister(json, request.query, {});
    const { enforceIndex, ...details } = RELEASE_WIRE.decode(json, 'Request');
    const fields = fieldsByLowerCaseName(json);
    const [given, spec] = [fields?.get('cronjobs') ?? [], fields?.get('spec') ?? null];
    const kind = KINDS.find((each) => each === details.kind);
    check(job.id === appKeyOf(request).id, 'the ID of Job must be the name of the app');
    check(kind !== undefined, 'Kind must be code, values or revert');
    check((kind === 'revert') === (details.revertOf !== undefined), 'RevertOf and the Kind revert need each other');
    check(
      Math.max(details.commit.length, details.claimedAuthor.length) <= MAX_LABEL_LENGTH,
      `Commit and Author can have at most ${MAX_LABEL_LENGTH} characters`,
    );
    check(
      Array.isArray(given) && given.length <= MAX_CRON_JOBS,
      `CronJobs must be a list of at most ${MAX_CRON_JOBS} jobs`,
    );
    const crons = given.map((Job: unknown) =>
      decodeRegister({ Job, Namespace: job.namespace }, request.query, { prefersJobNamespace: true }),
    );
    return {
      job,
      submission,
      enforceIndex,
      warnings: [...new Set([...warnings, ...crons.flatMap((each) => each.warnings)])],
      release: { ...details, kind, spec: specText(spec), cronJobs: crons.map((each) => each.job) },
    };
  },
});

export const REVERT_BODY = decodedBody(REVERT_REQUEST, (body) => {
  const { version, ...options } = REVERT_WIRE.decode(jsonBody(body), 'Request');
  check(version !== undefined, 'Version must name the job version to return to');
  return { version, ...options };
});

function specText(spec: unknown): string {
  if (spec === null) return '';
  check(isObject(spec) && isShallow(spec, 32), 'Spec must be null, or an object of at most 32 levels');
  const json = JSON.stringify(spec);
  check(Buffer.byteLength(json) <= MAX_RECORDED_BYTES, `Spec can have at most ${MAX_RECORDED_BYTES} bytes`);
  return json;
}

const isShallow = (value: unknown, levels: number): boolean =>
  typeof value !== 'object' ||
  value === null ||
  (levels > 0 && Object.values(value).every((each) => isShallow(each, levels - 1)));

function check(isValid: boolean, rule: string): asserts isValid {
  if (!isValid) throw appError('APP_REQUEST_INVALID', rule);
}
