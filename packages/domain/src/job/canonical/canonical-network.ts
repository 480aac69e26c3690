import type { JobNetwork, Port } from '../resources.js';

/** Canonicalizes a network. */
export const canonicalNetwork = (network: JobNetwork): JobNetwork => ({
  ...network,
  device: '',
  reservedPorts: network.reservedPorts.map(canonicalPort),
  dynamicPorts: network.dynamicPorts.map(canonicalPort),
});

const canonicalPort = (port: Port): Port => ({ ...port, hostNetwork: port.hostNetwork || 'default' });
