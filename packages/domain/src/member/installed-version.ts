/** The header with which `/v1/agent/health` names the version of Steppe that runs. */
export const VERSION_HEADER = 'X-Steppe-Version';

/** Where a server's gossip tags and a node's attributes have the version that is installed, if another one runs. */
export const INSTALLED_VERSION = { tag: 'installed', attribute: 'unique.steppe.installed_version' } as const;
