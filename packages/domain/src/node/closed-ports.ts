/** The gossip tag of a server with `close_ports`. Its value is `1`. */
export const CLOSED_PORTS_TAG = 'closed_ports';

/** The attribute of a node with `close_ports`. Its value is `true`. */
export const CLOSED_PORTS_ATTRIBUTE = 'unique.network.closed-ports';

/** Where a machine of the region asks a server to admit its address. */
export const ADMISSION_PATH = '/v1/steppe/admission';

/** The nftables table of an agent, in the family `inet`. The port tells it from another agent on its machine. */
export const closedPortsTable = (httpPort: number): string => `steppe-agent-${httpPort}`;

/** In `data_dir`: the name of that table, and the addresses that it has last admitted. */
export const CLOSED_PORTS_FILE = 'closed-ports.json';
