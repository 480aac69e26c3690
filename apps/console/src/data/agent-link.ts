/**
 * Returns the URL of an agent's page.
 * @param name - the name of a server, or the ID of a node
 */
export const agentLink = (kind: 'server' | 'node', name: string): string =>
  `/agent?of=${kind}:${encodeURIComponent(name)}`;
