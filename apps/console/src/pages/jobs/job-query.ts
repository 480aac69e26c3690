import { all, contains, equals } from '../../data/filter.js';
import { HEALTHS, NEEDS_ATTENTION, NOT_LAUNCHED, TROUBLED } from '../overview/job-problems.js';

/** The parameters of the page's address. */
export type Asked = Readonly<Partial<Record<string, string>>>;

const PAGE_SIZE = 100;
export const TYPES: readonly string[] = ['service', 'batch', 'system', 'sysbatch', 'periodic', 'parameterized'];
/** Jobs that launch others, by the field of the API that marks them. */
const LAUNCHERS: ReadonlyMap<string, string> = new Map([
  ['periodic', 'Periodic'],
  ['parameterized', 'ParameterizedJob'],
]);

/** @param fields - how a list names the status, and says that a job launches others */
function queryOf(
  { namespace = '*', from = '', text = '', status = '', type = '' }: Asked,
  fields: { readonly status: string; readonly isSet: string },
) {
  const launcher = LAUNCHERS.get(type);
  return {
    namespace,
    filter: all(
      NOT_LAUNCHED,
      text === '' ? undefined : contains('Name', text),
      status === '' ? undefined : equals(fields.status, status),
      type === '' ? undefined : launcher === undefined ? equals('Type', type) : `${launcher} ${fields.isSet}`,
    ),
    per_page: PAGE_SIZE,
    ...(from === '' ? {} : { next_token: from }),
  };
}

/** The health that an address asks for; empty for all, and for one that does not exist. */
export const healthIn = ({ health = '' }: Asked): string =>
  [NEEDS_ATTENTION, ...HEALTHS].includes(health) ? health : '';

/** For `/v1/jobs/health`. */
export function healthQuery(asked: Asked) {
  const health = healthIn(asked);
  return {
    ...queryOf(asked, { status: 'JobStatus', isSet: '== true' }),
    ...(health === '' ? {} : { status: health === NEEDS_ATTENTION ? TROUBLED.join() : health }),
  };
}

/** For `/v1/jobs`, on servers that do not report health. */
export const plainQuery = (asked: Asked) => queryOf(asked, { status: 'Status', isSet: 'is not empty' });
