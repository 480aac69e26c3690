import { lookUpHost } from '@steppe/runtime/internal';
import type { HostResolver } from './server-address.js';

/** Resolves with the system's resolver and returns the first address. */
export const systemResolver: HostResolver = async (host) => (await lookUpHost(host))[0]?.address ?? host;
