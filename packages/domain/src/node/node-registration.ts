import * as v from 'valibot';
import { fields, jsonBytes, name, record, type Schema } from '../schema/schema-parts.js';
import { fitRegistration } from './fit-registration.js';
import { DESCRIPTION, HOST_VOLUME, MAX_REGISTRATION_BYTES, type HostVolume, type NodeRegistration } from './node.js';

/** Schedulers expand the ranges of reserved ports for each placement. */
const MAX_RESERVED_PORTS = 2 ** 20;

/** Adds the limits that concern several fields. */
export const NODE_REGISTRATION: Schema<NodeRegistration> = v.pipe(
  // An agent that is too old sends every volume that a token has created, and would lose its tasks if it could not register.
  fields({ ...DESCRIPTION.entries, hostVolumes: v.exactOptional(record<HostVolume>(HOST_VOLUME, v.string())) }),
  v.transform((node) => fitRegistration(node, ['volumes', 'plugins']).registration),
  v.check(
    ({ hostVolumes = {} }) => Object.keys(hostVolumes).every((key) => v.is(name, key)),
    'the name of a host volume is too long',
  ),
  v.check(
    (node) => jsonBytes(node) <= MAX_REGISTRATION_BYTES,
    `the registration is larger than ${MAX_REGISTRATION_BYTES} bytes`,
  ),
  v.check(
    ({ resources: { minDynamicPort, maxDynamicPort } }) => minDynamicPort <= maxDynamicPort,
    'the range of dynamic ports is empty',
  ),
  v.check(
    (node) => reservedPortCount(node) <= MAX_RESERVED_PORTS,
    `more than ${MAX_RESERVED_PORTS} ports are reserved across all addresses`,
  ),
);

/** Number of ports in all reserved ranges, including repeated ones. */
function reservedPortCount({ reserved, resources: { interfaces = [] } }: NodeRegistration): number {
  const ofAddresses = interfaces.flatMap(({ addresses }) => addresses.map(({ reservedPorts }) => reservedPorts));
  let total = 0;
  for (const [, from, to] of [reserved.ports, ...ofAddresses].join(',').matchAll(/(\d{1,5})-(\d{1,5})/g)) {
    total += Math.max(0, Number(to) - Number(from) + 1);
  }
  return total;
}
