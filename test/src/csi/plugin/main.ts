// Usage: CSI_ENDPOINT=unix://SOCKET node main.js DIRECTORY [SETTINGS as JSON]
import { rmSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { createGrpcServer } from './grpc-server.js';
import { Plugin, type PluginSettings } from './plugin.js';
import { Storage } from './storage.js';

const [directory = '', settings = '{}'] = process.argv.slice(2);
const plugin = new Plugin(new Storage(directory), JSON.parse(settings) as PluginSettings);
const socket = (process.env['CSI_ENDPOINT'] ?? '').replace(/^unix:\/\//, '');

// The absolute path may be too long for a socket.
process.chdir(dirname(socket));
rmSync(socket, { force: true });
createGrpcServer(plugin.respond).listen({ path: basename(socket) }, () => process.stdout.write('listening\n'));
// The first process of a container has no default handlers.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(0));
