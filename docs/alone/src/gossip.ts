import { createMember } from '@steppe/gossip';
import { randomBytes } from 'node:crypto';

const options = { encryptKey: randomBytes(32).toString('base64') };
const alder = await createMember({ ...options, name: 'alder', tags: { role: 'cache' } });
const birch = await createMember({ ...options, name: 'birch', join: [alder.address] });

const cache = new Set(['user:7', 'user:8']);
alder.on('invalidate', (key) => cache.delete(key.toString()));
alder.onMissedEvents(() => cache.clear());

birch.send('invalidate', 'user:7');
await new Promise((resolve) => alder.on('invalidate', resolve));
console.log(cache, alder.members().length, 'members');
await Promise.all([alder.leave(), birch.leave()]);
