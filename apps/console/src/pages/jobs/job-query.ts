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

function queryOf({ namespace = '*', from = '', text = '', status = '', type = '' }: Asked) {
  const launcher = LAUNCHERS.get(type);
  return {
    namespace,
    filter: all(
      NOT_LAUNCHED,
      text === '' ? undefined : contains('Name', text),
      status === '' ? undefined : equals('JobStatus', status),
      type === '' ? undefined : launcher === undefined ? equals('Type', type) : `${launcher} == true`,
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
    ...queryOf(asked),
    ...(health === '' ? {} : { status: health === NEEDS_ATTENTION ? TROUBLED.join() : health }),
  };
}
