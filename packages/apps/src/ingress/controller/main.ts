// The program that `steppe ingress enable` uploads. With the argument `wait`, it ends once the controller is ready.
import { createClient } from '@steppe/api/node';
import { silentLogger, SystemClock, type LogFields } from '@steppe/runtime';
import { httpRequest } from '@steppe/runtime/http/internal';
import { retry } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import * as v from 'valibot';
import { ACME_CA_FILE, CATALOG_SOCKET, VOLUME_DIRECTORY } from '../layout.js';
import type { AcmeSettings } from './acme-client.js';
import { Controller } from './controller.js';
import { createDefaultCertificate } from './proxy-config.js';
import { readOrEmpty, readState, writeState } from './state-file.js';

const SETTINGS_FILE = `${VOLUME_DIRECTORY}/acme-settings.json`;
const clock = new SystemClock();
const {
  NOMAD_UNIX_ADDR: address,
  NOMAD_PORT_issuer: issuerPort,
  ACME_SERVER: server = '',
  ACME_EMAIL: email = '',
} = process.env;

function log(message: string, fields: LogFields = {}): void {
  const details = JSON.stringify(fields, (_, value: unknown) => (value instanceof Error ? errorMessage(value) : value));
  process.stdout.write(`${new Date(clock.now()).toISOString()} ${message} ${details}\n`);
}

/** `ingress allow` and `disable` of 0.5.0 put this program into a job that gives the address and the CA only to its issuer. */
function loadAcmeSettings(): AcmeSettings {
  const given = { email, ca: readOrEmpty(`/${ACME_CA_FILE}`) };
  if (issuerPort !== undefined)
    return { server, ...(readState(SETTINGS_FILE, v.object({ email: v.string(), ca: v.string() })) ?? given) };
  try {
    writeState(SETTINGS_FILE, given);
  } catch (error) {
    log('failed to save the settings', { error });
  }
  return { server, ...given };
}

/** Waits up to about two minutes. */
const awaitController = (): Promise<unknown> =>
  retry({ clock, backoff: { baseMs: 20, maxMs: 200 }, maxAttempts: 600 }, () =>
    httpRequest({ socketPath: CATALOG_SOCKET, path: '/v1/services' }, { clock, timeoutMs: 5_000, maxBytes: 1_024 }),
  );

if (process.argv[2] === 'wait') {
  void awaitController().then(() => process.exit());
} else {
  const logger = { ...silentLogger, info: log, warn: log, error: log, isEnabled: () => true };
  void createDefaultCertificate(clock.now()).then((defaultCertificate) =>
    new Controller(
      { acme: loadAcmeSettings(), defaultCertificate },
      { client: createClient({ address }), clock, logger },
    ).start(),
  );
}
