import type { ApiCall } from '../request/api-call.js';
import type { Query } from '../request/query.js';
import type { AnyHttpRoute } from '../routing/route.js';

/** Whether a request only reads, so that it is safe to retry. */
export const isRead = ({ mutates }: Pick<AnyHttpRoute, 'mutates'>, method: string | undefined): boolean =>
  mutates !== true && (method === 'GET' || method === 'HEAD');

/** Whether a request is a read that may wait for a change. */
export function isBlockingQuery(route: AnyHttpRoute, { method }: ApiCall, query: Query): boolean {
  return query.has('index') && (isRead(route, method) || route.describes?.blocks === true);
}
