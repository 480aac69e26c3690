import { createLifecycle } from '@steppe/runtime/di';
import { createContainer } from './container.js';

const { ADMIN_TOKEN: admin, GUEST_TOKEN: guest, PORT = '3000', GOSSIP_PORT = '7946', JOIN } = process.env;
if (!admin || !guest || admin === guest) throw new Error('set ADMIN_TOKEN and GUEST_TOKEN to two different secrets');

// Instances that start together wait for each other.
const seeds = { join: JOIN?.split(',') ?? [], waitForSeedMs: 60_000 };
const gossip = { name: `reviews-${PORT}`, port: Number(GOSSIP_PORT), ...seeds };
const lifecycle = createLifecycle(createContainer({ port: Number(PORT), tokens: { admin, guest }, gossip }));
// A second signal finds no listener, and ends the process at once.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void lifecycle.stop());
await lifecycle.start();
