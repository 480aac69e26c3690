import { goQuote } from '@steppe/values';
import type { Service } from '../service.js';
import { connectProblems } from './connect.js';
import { checkProblem } from './service-checks.js';
import { CHOICES } from '../choices.js';

/** A single label of a host name. */
const SERVICE_NAME = /^[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?$/;
const ADDRESS_MODES: ReadonlySet<string> = new Set(['', ...CHOICES.serviceAddress]);
const ON_UPDATES: ReadonlySet<string> = new Set(['', ...CHOICES.onUpdate]);
const PROVIDERS: ReadonlySet<string> = new Set(['', ...CHOICES.provider]);
const KINDS: ReadonlySet<string> = new Set([
  '',
  'typical',
  'connect-proxy',
  'mesh-gateway',
  'terminating-gateway',
  'ingress-gateway',
  'api-gateway',
]);

/** Problems with a service of a group or a task. */
export function serviceProblems(service: Service): readonly string[] {
  const { name, addressMode, address, onUpdate, provider, kind, identity, connect, checks } = service;
  const problems: string[] = [];
  if (!isServiceName(name)) {
    problems.push(
      `Service name must be valid per RFC 1123 and can contain only alphanumeric characters or dashes and must be no longer than 63 characters: ${goQuote(name)}`,
    );
  }
  if (!ADDRESS_MODES.has(addressMode)) {
    problems.push(`Service address_mode must be "auto", "host", or "driver"; not ${goQuote(addressMode)}`);
  } else if (address !== '' && addressMode !== '' && addressMode !== 'auto') {
    problems.push('Service address_mode must be "auto" if address is set');
  }
  if (!ON_UPDATES.has(onUpdate)) {
    problems.push(
      `Service on_update must be "require_healthy", "ignore_warnings", or "ignore"; not ${goQuote(onUpdate)}`,
    );
  }
  if (!PROVIDERS.has(provider)) {
    problems.push(`Service provider must be "consul", or "nomad"; not ${goQuote(provider)}`);
  } else problems.push(...checks.flatMap((check) => checkProblem(check, service) ?? []));
  if (isOfConsul(service) && !KINDS.has(kind)) {
    problems.push(`Service ${name} kind must be one of consul service kind or empty`);
  }
  if (PROVIDERS.has(provider) && connect !== undefined) problems.push(...connectProblems(connect, service));
  if (identity !== undefined && identity.audience.length === 0) {
    problems.push('Service identity must provide at least one target aud value');
  }
  return problems;
}

const isOfConsul = ({ provider }: Service): boolean => provider === '' || provider === 'consul';

/** References can only be resolved on the node. */
const isServiceName = (name: string): boolean => SERVICE_NAME.test(name.replace(/\$\{[^{}]*\}/g, 'x'));
