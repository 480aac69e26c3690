import type { Target } from './target.js';

/** The default ports of an agent, other than that of HTTP. */
const OTHER_PORTS: Readonly<Record<string, string>> = { '4647': 'RPC', '4648': 'gossip', '4649': 'etcd' };

/** What agents use the port of a target for by default; `undefined` if nothing speaks against HTTP. */
export const otherUseOf = ({ options }: Target): string | undefined => OTHER_PORTS[String(options.port ?? '')];
