import { EARLIER_SERVERS } from '../earlier/earlier-servers.js';
import type { AppState } from '../record/app-state.js';
import type { AppServers } from './app-servers.js';
import { PRESENT_SERVERS } from './present-servers.js';

export const serversOf = ({ servers }: AppState): AppServers =>
  servers === 'present' ? PRESENT_SERVERS : EARLIER_SERVERS;
