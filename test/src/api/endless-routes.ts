/** Routes that stream without end even if a request names nothing. Tests that read the reply of every route skip them. */
export const ENDLESS_ROUTES: readonly string[] = ['/v1/agent/monitor', '/v1/event/stream'];
