import { jobSpec } from '@steppe/testing';

/** A job whose one task registers up to 500 instances of a service, each with an address and a port of its own. */
export function instancesJob(id: string, service: string, addresses: readonly string[]): object {
  const Networks = [{ DynamicPorts: addresses.map((_, n) => ({ Label: `p${n}` })) }];
  const Services = addresses.map((Address, n) => ({ Name: service, Provider: 'nomad', PortLabel: `p${n}`, Address }));
  return jobSpec(id, { group: { Networks, Services }, task: { Resources: { CPU: 10, MemoryMB: 32 } } });
}

/** Distinct IPv4 addresses on loopback. */
export const loopbackAddresses = (length: number): readonly string[] =>
  Array.from({ length }, (_, n) => `127.1.${Math.floor(n / 250)}.${1 + (n % 250)}`);
