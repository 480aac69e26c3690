import type { AgentConfig } from '../schema/agent-schema.js';

/** The format of `deriveClientKey` in `@steppe/rpc`. */
const CLIENT_KEY = /^steppe-client-1\.[\w-]{86}$/;
/** 16, 24 or 32 bytes in base64. */
const CLUSTER_KEY = /^([A-Za-z\d+/]{22}==|[A-Za-z\d+/]{32}|[A-Za-z\d+/]{43}=)$/;
const COMMAND = '`steppe operator gossip keyring client-key`';

/** Detects malformed and swapped keys. The message never contains a key. */
export function clientKeyProblem({ server, client }: AgentConfig): readonly [key: string, message: string] | undefined {
  if (areClientKeys(server.encrypt.reveal())) {
    return ['server.encrypt', 'Invalid encryption key: it is a client key, which belongs in client.key'];
  }
  const text = client.key.reveal();
  if (text === '' || areClientKeys(text)) return undefined;
  if (CLUSTER_KEY.test(text)) {
    return [
      'client.key',
      `Invalid client key: it looks like the servers' key. Remove it, and use the output of ${COMMAND}`,
    ];
  }
  return ['client.key', `Invalid client key: client.key must be the output of ${COMMAND}`];
}

/** Warns about a client agent with the servers' key, and about a client key that is not used. */
export function clientKeyWarning({ server, client, tls }: AgentConfig): string | undefined {
  const hasClientKey = !client.key.isEmpty;
  if (!server.enabled && !server.encrypt.isEmpty) {
    const fix = hasClientKey || tls.rpc ? 'Remove it' : `Replace it with client.key, the output of ${COMMAND}`;
    return `WARNING: server.encrypt gives this client agent the rights of a server. ${fix}, then rotate the servers' key.`;
  }
  if (!hasClientKey || !(server.enabled || tls.rpc)) return undefined;
  return `WARNING: client.key has no effect ${server.enabled ? 'on a server' : 'with tls.rpc'}.`;
}

const areClientKeys = (text: string): boolean => text.split(',').every((key) => CLIENT_KEY.test(key.trim()));
