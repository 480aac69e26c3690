import { flag, list, text, type JobKey } from '@steppe/domain';
import { DEFAULT_NAMESPACE, MAX_IMPORT_BYTES, wireSchema } from '@steppe/domain/internal';
import { jsonBody } from '@steppe/http';
import { decodedBody, fieldsByLowerCaseName } from '@steppe/http/internal';
import { goQuote } from '@steppe/values';
import { importError } from './errors.js';
import { IMPORT_KINDS, IMPORT_REQUEST, RELEASE_REQUEST } from './schemas.js';

const IMPORT_WIRE = wireSchema({ kind: text('Kind'), overwrite: flag('Overwrite') });
const RELEASE_WIRE = wireSchema({ jobs: list('Jobs', wireSchema({ namespace: text('Namespace'), id: text('ID') })) });

export const IMPORT_BODY = decodedBody(
  IMPORT_REQUEST,
  (bytes) => {
    const body = jsonBody(bytes);
    const { kind: name, overwrite } = IMPORT_WIRE.decode(body, 'Request');
    const kind = requireKind(name);
    const objects = fieldsByLowerCaseName(body)?.get('objects');
    if (!Array.isArray(objects)) throw importError('IMPORT_REQUEST_INVALID', 'Objects must be a list');
    return { kind, overwrite, objects: objects as readonly unknown[] };
  },
  { limits: { maxBytes: MAX_IMPORT_BYTES } },
);

export const RELEASE_BODY = decodedBody(RELEASE_REQUEST, (body) => {
  const { jobs } = RELEASE_WIRE.decode(jsonBody(body), 'Request');
  if (jobs.length === 0) throw importError('IMPORT_REQUEST_INVALID', 'Jobs must name at least one job');
  return jobs.map(({ namespace, id }): JobKey => ({ namespace: namespace || DEFAULT_NAMESPACE, id }));
});

/** @throws IMPORT_REQUEST_INVALID */
export function requireKind(name: string): (typeof IMPORT_KINDS)[number] {
  const kind = IMPORT_KINDS.find((each) => each === name);
  if (kind !== undefined) return kind;
  throw importError(
    'IMPORT_REQUEST_INVALID',
    `kind must be one of ${IMPORT_KINDS.join(', ')}; got ${goQuote(name.slice(0, 64))}`,
  );
}
