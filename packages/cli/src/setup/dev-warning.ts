import type { AgentConfig } from '@steppe/config';
import { savedConnection } from '@steppe/setup';
import { connectionFile } from '@steppe/setup/internal';
import { errorMessage } from '@steppe/values';
import type { CliIo } from '../shared/cli-io.js';

/** A warning if commands in this environment would not reach a development agent. */
export function devWarning(
  { devMode, advertise, ports, tls }: AgentConfig,
  environment: CliIo['environment'],
): string | undefined {
  if (!devMode) return undefined;
  const urls = [advertise.http, `127.0.0.1:${ports.http}`].map(
    (address) => `${tls.http ? 'https' : 'http'}://${address}`,
  );
  const variable = environment['STEPPE_ADDR'] === undefined ? 'NOMAD_ADDR' : 'STEPPE_ADDR';
  const remedy = `To reach this agent, run: export ${variable}=${urls[0]?.replace(/:0$/, ':PORT')}`;
  try {
    const address = environment[variable] || savedConnection(environment)?.address;
    if (address === undefined) return undefined;
    const origin = /^https?:/.test(address) && URL.canParse(address) ? new URL(address).origin : address;
    if (urls.includes(origin.replace('//localhost:', '//127.0.0.1:'))) return undefined;
    const source = environment[variable] ? variable : `the saved connection ${connectionFile(environment)}`;
    return `Commands go to ${origin} instead of this agent, because of ${source}. ${remedy}`;
  } catch (error) {
    return `${errorMessage(error)} ${remedy}`;
  }
}
