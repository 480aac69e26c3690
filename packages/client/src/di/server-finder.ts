import { token } from '@steppe/runtime/di';
import type * as servers from '../servers/server-finder.js';

/** Contribution point: other sources of servers than the configuration; `undefined` for one that is turned off. */
export type ServerFinder = servers.ServerFinder | undefined;
export const ServerFinder = token<ServerFinder>('@steppe/client/ServerFinder');
