import { getJson } from '../kit/requests.js';
import type { RegionStorage } from './region-storage.js';

/** One server that keeps the state in LMDB. */
export const SINGLE_SERVER: RegionStorage = {
  servers: 1,
  diskMb: 1_024,
  database: /(^|\/)state\.mdb$/,
  start: async () => undefined,
  settings: async () => ({ server: 'bootstrap_expect = 1' }),
  faults: () => [],
  expectWhole: async ({ urls: [url] }) => void (await getJson(`${url}/v1/agent/health`)),
  stop: async () => undefined,
};
