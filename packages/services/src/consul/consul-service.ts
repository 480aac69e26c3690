import type { NodeRegistration } from '@steppe/domain';
import type { ServiceCheck } from '@steppe/domain/internal';
import { lenient } from '@steppe/domain/decoding/internal';
import { formatDurationMs, joinHostPort } from '@steppe/values/internal';
import * as v from 'valibot';
import { checkAddress } from '../checks/check-target.js';
import type { OfferedService } from '../registration/offered-service.js';
import { consulCheckId } from './consul-check-id.js';

/** Prefix of the ids of services that nodes register. */
export const SERVICE_ID_PREFIX = '_nomad-task-';

const TAGGED_ADDRESS = lenient.object({ Address: lenient.text, Port: lenient.number });
type TaggedAddress = v.InferOutput<typeof TAGGED_ADDRESS>;

/** A service as Consul's agent lists it. A field that is only compared must not make the whole list unreadable. */
export const KNOWN_SERVICE = v.object({
  ID: v.string(),
  Service: v.string(),
  Kind: lenient.text,
  Tags: lenient.list(v.string()),
  Port: lenient.number,
  Address: lenient.text,
  Meta: lenient.map(v.string()),
  TaggedAddresses: lenient.map(TAGGED_ADDRESS),
  EnableTagOverride: lenient.flag,
  Weights: v.fallback(v.nullable(v.object({ Passing: v.number(), Warning: v.number() })), null),
});
export type KnownService = v.InferOutput<typeof KNOWN_SERVICE>;

/** The fields that a registration shares with a listed service. */
export type ConsulServiceFields = Readonly<Partial<Omit<KnownService, 'ID' | 'Service'>>>;

/** The registration of a service. Fields without a value are missing. */
export interface ConsulService extends ConsulServiceFields {
  readonly ID: string;
  readonly Name: string;
  readonly Checks?: readonly ConsulCheck[];
}

/** The registration of a check, with the fields of its type. */
interface ConsulCheck {
  readonly CheckID: string;
  readonly Name: string;
  readonly [field: string]: unknown;
}

/** How much longer than its interval a script may take to report, milliseconds. */
const TTL_RESERVE_MS = 31_000;

/** Describes a service for Consul. @throws an `Error` for a check without an address */
export function consulService(offered: OfferedService, node: NodeRegistration): ConsulService {
  const { address, id, port, service } = offered;
  const { enableTagOverride, kind, meta, name, tags, taggedAddresses, weights } = service;
  return {
    ID: id,
    Name: name,
    ...withValues({
      Kind: kind,
      Tags: tags,
      Port: port,
      Address: address,
      Meta: { ...meta, 'external-source': 'nomad' },
      TaggedAddresses: Object.fromEntries(
        Object.entries(taggedAddresses).map(([tag, text]) => [tag, taggedAddress(text, port)]),
      ),
      EnableTagOverride: enableTagOverride,
      Weights: weights === undefined ? null : { Passing: weights.passing, Warning: weights.warning },
      Checks: service.checks.map((check) => consulCheck(offered, check, node)),
    }),
  };
}

/** A port after the address replaces that of the service. */
function taggedAddress(text: string, port: number): TaggedAddress {
  const [, bracketed, plain, own] = /^(?:\[(.+)\]|([^:]+)):(\d+)$/.exec(text) ?? [];
  return { Address: bracketed ?? plain ?? text, Port: own === undefined ? port : Number(own) };
}

function consulCheck(offered: OfferedService, check: ServiceCheck, node: NodeRegistration): ConsulCheck {
  return {
    CheckID: consulCheckId(offered.id, check),
    Name: check.name,
    ...withValues({
      Timeout: formatDurationMs(check.timeoutMs),
      Status: check.initialStatus,
      SuccessBeforePassing: check.successBeforePassing,
      FailuresBeforeWarning: check.failuresBeforeWarning,
      FailuresBeforeCritical: check.failuresBeforeCritical,
      ...(check.type === 'script'
        ? { TTL: formatDurationMs(check.intervalMs + TTL_RESERVE_MS) }
        : { Interval: formatDurationMs(check.intervalMs), ...requestOf(offered, check, node) }),
    }),
  };
}

/** The fields of a check that Consul runs itself. */
function requestOf(offered: OfferedService, check: ServiceCheck, node: NodeRegistration): object {
  const { host, port } = checkAddress(offered, check, node);
  if (port === 0) throw new Error(`failed to add check "${check.name}": ${check.type} checks require an address`);
  const place = joinHostPort(host, port);
  if (check.type === 'tcp') return { TCP: place };
  const tls = { TLSServerName: check.tlsServerName, TLSSkipVerify: check.tlsSkipVerify };
  if (check.type === 'grpc') {
    const service = check.grpcService === '' ? '' : `/${check.grpcService}`;
    return { GRPC: `${place}${service}`, GRPCUseTLS: check.grpcUseTls, ...tls };
  }
  const path = check.path.startsWith('/') ? check.path : `/${check.path}`;
  return {
    HTTP: `${check.protocol || 'http'}://${place}${path}`,
    Method: check.method,
    Header: check.header,
    Body: check.body,
    ...tls,
  };
}

/** Omits empty fields, some of which Consul rejects. */
function withValues<T extends object>(fields: T): Partial<T> {
  const entries = Object.entries(fields as Readonly<Record<string, unknown>>).filter(([, value]) => !isEmpty(value));
  return Object.fromEntries(entries) as Partial<T>;
}

const isEmpty = (value: unknown): boolean =>
  value === null ||
  value === '' ||
  value === 0 ||
  value === false ||
  (typeof value === 'object' && Object.keys(value).length === 0);
