// The program that `steppe ingress enable` uploads. It runs the controller. With the argument `wait`, it only waits
// until the controller is ready, so that a prestart task can hold back the proxy.
import { createClient } from '@steppe/api/node';
import { REQUEST_LOG_SOCKET } from '@steppe/domain/internal';
import { silentLogger, SystemClock, type LogFields, type Logger } from '@steppe/runtime';
import { httpRequest } from '@steppe/runtime/http/internal';
import { rateLimitedLogger, retry } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { ACCESS_LOG_SOCKET, ACME_CA_FILE, CATALOG_SOCKET } from '../job/layout.js';
import { Controller } from './controller.js';
import { createDefaultCertificate } from './proxy-config.js';
import { RequestLogServer } from './request-log-server.js';
import { RequestLog } from './request-log.js';
import { readOrEmpty } from './state-file.js';

const clock = new SystemClock();
const {
  NOMAD_UNIX_ADDR: address,
  ACME_SERVER: server = '',
  ACME_EMAIL: email = '',
  REQUEST_LOG_QUEUE: exportQueue,
} = process.env;

function log(message: string, fields: LogFields = {}): void {
  const details = JSON.stringify(fields, (_, value: unknown) => (value instanceof Error ? errorMessage(value) : value));
  process.stdout.write(`${new Date(clock.now()).toISOString()} ${message} ${details}\n`);
}

/** The routes do not depend on the request log, so a failure to start it is only logged. */
function startRequestLog(logger: Logger): RequestLog {
  const requests = new RequestLog(clock);
  new RequestLogServer(
    requests,
    Number(exportQueue),
    rateLimitedLogger(logger, clock, { burst: 10, perSecond: 1 / 60 }),
  )
    .listen({ proxy: ACCESS_LOG_SOCKET, agent: `/${REQUEST_LOG_SOCKET}` })
    .catch((error: unknown) => log('failed to start the request log', { error }));
  return requests;
}

/** Waits up to about two minutes until the controller serves its catalog. */
const awaitController = (): Promise<unknown> =>
  retry({ clock, backoff: { baseMs: 20, maxMs: 200 }, maxAttempts: 600 }, () =>
    httpRequest({ socketPath: CATALOG_SOCKET, path: '/v1/services' }, { clock, timeoutMs: 5_000, maxBytes: 1_024 }),
  );

if (process.argv[2] === 'wait') {
  void awaitController().then(() => process.exit());
} else {
  const logger = { ...silentLogger, info: log, warn: log, error: log, isEnabled: () => true };
  const requests = exportQueue === undefined ? undefined : startRequestLog(logger);
  void createDefaultCertificate(clock.now()).then((defaultCertificate) =>
    new Controller(
      { acme: { server, email, ca: readOrEmpty(`/${ACME_CA_FILE}`) }, defaultCertificate },
      { client: createClient({ address }), clock, logger, requests },
    ).start(),
  );
}
