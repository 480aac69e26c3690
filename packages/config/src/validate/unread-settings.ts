import type { AgentConfig } from '../schema/agent-schema.js';
import { CLIENT_OPTIONS, currentOptionName } from '../schema/client-options.js';
import { DRIVER_SETTINGS } from '../schema/driver-settings.js';

/** Warns about settings with free-form names that nothing reads, and about those that another setting overrides. */
export function unreadSettingWarnings(config: AgentConfig): readonly string[] {
  const { client, plugin } = config;
  const unknown = [
    ...Object.keys(client.options)
      .filter((key) => !CLIENT_OPTIONS.has(key))
      .map((key) => `client.options.${key}`),
    ...plugin.filter(({ name }) => !Object.hasOwn(DRIVER_SETTINGS, name)).map(({ name }) => `plugin.${name}`),
  ];
  return [
    ...(unknown.length === 0
      ? []
      : [`These settings have no effect unless an extension reads them: ${unknown.join(', ')}`]),
    ...overriddenOptions(config),
    ...ignoredJoinSettings(config),
  ].map((warning) => `WARNING: ${warning}`);
}

function overriddenOptions({ client: { options }, plugin }: AgentConfig): readonly string[] {
  const hasDockerBlock = plugin.some(({ name, config }) => name === 'docker' && config !== null);
  return Object.keys(options)
    .filter((key) => CLIENT_OPTIONS.has(key))
    .flatMap((key) => {
      const current = currentOptionName(key);
      if (hasDockerBlock && key.startsWith('docker.'))
        return [`client.options.${key} has no effect together with plugin "docker".`];
      return current !== undefined && Object.hasOwn(options, current)
        ? [`client.options.${key} has no effect together with ${current}.`]
        : [];
    });
}

/** The retry limits apply only to the addresses in the same block. */
function ignoredJoinSettings({ server }: AgentConfig): readonly string[] {
  const { serverJoin } = server;
  if (server.startJoin.length + server.retryJoin.length > 0) {
    return serverJoin.retryMax > 0 ? ['server.server_join.retry_max has no effect on server.retry_join.'] : [];
  }
  return server.retryMax > 0 || server.retryIntervalMs > 0
    ? ['server.retry_max and server.retry_interval have no effect without server.retry_join.']
    : [];
}
