/** The job of `steppe ingress`. Its namespace identifies it, because any job can copy an ID or metadata. */
export const INGRESS_JOB = { id: 'steppe-ingress', namespace: 'steppe-ingress' } as const;

/** In the directory of its task `controller`, which tells the node's agent there about the requests of apps. */
export const REQUEST_LOG_SOCKET = 'local/request-log.sock';
/** The socket beside it, on which the controller names the apps whose requests fail. */
export const FAILING_APPS_SOCKET = 'local/failing-apps.sock';
/** The socket beside it, on which the controller tells the index of the route table that the proxy has applied. */
export const APPLIED_INDEX_SOCKET = 'local/applied-index.sock';

/** The longest time that a stopping instance waits for the ingress to drop it. */
export const MAX_INGRESS_WAIT_MS = 60_000;

export const isIngress = (namespace: string, jobId: string): boolean =>
  namespace === INGRESS_JOB.namespace && jobId === INGRESS_JOB.id;
