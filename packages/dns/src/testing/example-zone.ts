import { noMetrics } from '@steppe/runtime';
import { SeededRandom, SimClock } from '@steppe/runtime/simulation';
import dnsPacket, { type Packet, type RecordType } from 'dns-packet';
import type { Instance } from '../catalog/service-source.js';
import { Responder, type ResponderDeps } from '../responder.js';
import { Zone } from '../zone/zone.js';

export const instance = (address: string, changes: Partial<Instance> = {}): Instance => ({
  address,
  port: 80,
  datacenter: 'dc1',
  tags: [],
  ...changes,
});

/** @param services - by name, or by `namespace/name`; `undefined` for one that the agent cannot read */
export function exampleResponder(
  services: Readonly<Record<string, readonly Instance[] | undefined>>,
  changes: Partial<ResponderDeps> = {},
): Responder {
  const lookup = async (name: string, namespace?: string): Promise<readonly Instance[] | undefined> => {
    const key = namespace === undefined ? name : `${namespace}/${name}`;
    return Object.hasOwn(services, key) ? services[key] : [];
  };
  const deps = { catalog: { lookup }, clock: new SimClock(), random: new SeededRandom(1) };
  const zone = new Zone({ domains: ['consul', 'Nomad.'], ttlSeconds: 5 }, deps);
  return new Responder({
    ...deps,
    zone,
    metrics: noMetrics,
    forwarder: { forward: async () => undefined, resolveAddresses: async () => undefined },
    isLocal: (address) => address === '::1',
    servesTasks: false,
    ...changes,
  });
}

export const queryFor = (name: string, type = 'A', rest: Packet = {}): Buffer =>
  dnsPacket.encode({ type: 'query', id: 7, questions: [{ name, type: type as RecordType }], ...rest });

/** A reply with its records as `TYPE data`. */
export function summaryOf(reply: Buffer | undefined) {
  if (reply === undefined) throw new Error('there is no reply');
  const packet = dnsPacket.decode(reply);
  const shown = (records: Packet['answers'] = []): readonly string[] =>
    records.map((record) => {
      if (record.type === 'SRV') return `SRV ${record.data.port} ${record.data.target}`;
      return 'data' in record && typeof record.data === 'string' ? `${record.type} ${record.data}` : record.type;
    });
  return {
    packet,
    rcode: ['NOERROR', 'FORMERR', 'SERVFAIL', 'NXDOMAIN', 'NOTIMP', 'REFUSED'][reply.readUInt16BE(2) & 0xf],
    answers: shown(packet.answers),
    authorities: shown(packet.authorities),
    additionals: shown(packet.additionals),
  };
}
