// Runs in a separate process, started by `RenderProcess`. It exits when the agent closes the IPC channel.
import type { RenderRequest } from './render-messages.js';
import { renderTemplate } from './render-template.js';

const send = (message: unknown): void => void process.send?.(message, undefined, undefined, () => undefined);

process.title = 'steppe-template-renderer';
// A service manager signals all processes of the agent, which must not fail the template of a running task.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => undefined);
process.on('message', (request: RenderRequest) => send(renderTemplate(request)));
send('ready');
