import { createLogStream } from '@steppe/log-stream';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

const log = createLogStream({ name: 'shop', output: false });
const server = createServer(log.handler()).listen(0, '127.0.0.1');
await once(server, 'listening');
log.logger.info('order placed', { id: 7 });
log.logger.warn('stock is low', { item: 'tea', left: 2 });

const { port } = server.address() as AddressInfo;
process.stdout.write(await (await fetch(`http://127.0.0.1:${port}/?level=warn&follow=false`)).text());
await log.close();
server.close();
