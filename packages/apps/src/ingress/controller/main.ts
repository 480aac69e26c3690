// The program that `steppe ingress enable` uploads. With the argument `wait`, it ends once the controller is ready.
import { createClient } from '@steppe/api/node';
import { silentLogger, SystemClock, type LogFields } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { CATALOG_SOCKET, READY_HOST } from '../layout.js';
import { Controller } from './controller.js';
import { awaitHost } from './issuer.js';
import { createDefaultCertificate } from './proxy-config.js';

const clock = new SystemClock();
const {
  NOMAD_UNIX_ADDR: address,
  NOMAD_ALLOC_ID: allocId = '',
  NOMAD_PORT_issuer: port,
  ACME_SERVER: server = '',
} = process.env;

function log(message: string, fields: LogFields = {}): void {
  const details = JSON.stringify(fields, (_, value: unknown) => (value instanceof Error ? errorMessage(value) : value));
  process.stdout.write(`${new Date(clock.now()).toISOString()} ${message} ${details}\n`);
}

if (process.argv[2] === 'wait') {
  void awaitHost({ socketPath: CATALOG_SOCKET }, READY_HOST, clock).then(() => process.exit());
} else {
  const logger = { ...silentLogger, info: log, warn: log, error: log };
  void createDefaultCertificate(clock.now()).then((defaultCertificate) =>
    new Controller(
      { server, allocId, issuerPort: Number(port), defaultCertificate },
      { client: createClient({ address }), clock, logger },
    ).start(),
  );
}
