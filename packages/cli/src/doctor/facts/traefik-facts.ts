import type { ApiClient } from '@steppe/api';
import { INGRESS, INGRESS_JOB, ingressSettingsOf, versionIn, type IngressSettings } from '@steppe/apps/internal';
import { oneLine } from '@steppe/values/internal';
import { askRunningTraefik } from '../../ingress/traefik-version.js';
import type { Deadline } from './deadline.js';
import type { Fact } from './fact.js';

export interface TraefikFacts {
  readonly version: string;
  readonly settings: IngressSettings;
}

export async function collectTraefikFacts(client: ApiClient, deadline: Deadline): Promise<Fact<TraefikFacts>> {
  const job = await deadline.attempt((options) => client.get('/v1/job/{id}', INGRESS_JOB, options));
  if ('missing' in job) return job;
  const settings = ingressSettingsOf(job.value);
  if (settings === undefined) return { missing: 'the job of the ingress has no settings' };
  const output = await deadline.attempt(async (options) =>
    askRunningTraefik(client, await readAllocationId(client, options), options.signal),
  );
  // A token that may only read gets what `ingress enable` has seen, or what the tag of the official image says.
  const version =
    'value' in output
      ? versionIn(output.value)
      : (settings.version ?? /^docker\.io\/library\/traefik:v(\d{1,4}\.\d{1,4}\.\d{1,4})$/.exec(settings.source)?.[1]);
  if (version !== undefined) return { value: { version, settings } };
  const cause =
    'value' in output ? 'it names none' : `${oneLine(output.missing)}; \`steppe ingress enable -update\` records it`;
  return { missing: `the version of Traefik is unknown: ${cause}` };
}

export async function readAllocationId(client: ApiClient, options: { readonly signal: AbortSignal }): Promise<string> {
  const query = { path: INGRESS, namespace: INGRESS, stale: true };
  return (await client.get('/v1/service/{path}', query, options))?.[0]?.AllocID ?? '';
}
