import { errorMessage } from '@steppe/values';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { printableChunks } from '../format/control-characters.js';
import { copyPayloads } from './frame-payloads.js';
import { resolveNodeId } from '../node/node-lookup.js';

export const monitorExport = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    'service-name': { kind: 'string', usage: 'systemd unit whose journal to export' },
    'on-disk': { kind: 'bool', usage: 'export the agent’s log file' },
    'logs-since': { kind: 'string', usage: 'age of the oldest journal entries; default 72h' },
    follow: { kind: 'bool', usage: 'continue with new journal entries' },
    'log-follow': { kind: 'bool', usage: 'the same as -follow' },
    'node-id': { kind: 'string', value: 'node id or prefix', usage: 'the client node with this ID, prefix or name' },
    'server-id': { kind: 'string', value: 'member name', usage: 'the server with this name or ID, or leader' },
  },
  takes: '',
  help: 'Prints past logs of an agent, from its log file or the system journal.',
  run: async ({ flags, io }) => {
    const client = createCommandClient({ flags, io });
    const nodeId = await resolveNodeId(client, flags['node-id'] ?? '');
    const controller = new AbortController();
    const stopListening = io.onInterrupt(() => controller.abort());
    try {
      const { signal } = controller;
      const query = {
        follow: `${flags.follow === true || flags['log-follow'] === true}`,
        logs_since: flags['logs-since'] ?? '72h0m0s',
        node_id: nodeId,
        on_disk: `${flags['on-disk'] === true}`,
        server_id: flags['server-id'] ?? '',
        service_name: flags['service-name'] ?? '',
      };
      const log = await client.download('/v1/agent/monitor/export', query, { signal }).catch((error: unknown) => {
        throw new Error(`Error starting monitor: ${errorMessage(error)}`, { cause: error });
      });
      const decode = printableChunks();
      const bytes = await copyPayloads(log, async (payload) => {
        io.writeOut(decode(payload));
        await io.written();
      });
      if (bytes > 0) return 0;
      throw new Error('Returned no data or errors, check your log_file configuration or service name');
    } catch (error) {
      if (controller.signal.aborted) return 0;
      throw error;
    } finally {
      stopListening();
    }
  },
});
