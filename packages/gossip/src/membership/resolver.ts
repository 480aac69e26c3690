import { lookUpHost } from '@steppe/runtime/internal';

/** Port: resolves a name to its addresses. An address resolves to itself. Rejects if there are none. */
export type Resolver = (name: string) => Promise<readonly string[]>;

/** The system resolver, which also reads the hosts file. */
export const systemResolver: Resolver = async (name) => (await lookUpHost(name)).map(({ address }) => address);
