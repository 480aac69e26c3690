import { eventually } from '@steppe/testing';
import { request } from '../kit/requests.js';
import type { ChaosRegion } from './region.js';

/** A restore goes on without its caller, and a second one would run finished batch jobs again. */
const WITHIN_MS = 300_000;
/** A paused server does not answer. */
const REQUEST_TIMEOUT_MS = 6_000;

/** The fields of an allocation's stub that the checks read. */
export interface AllocStub {
  readonly ID: string;
  readonly NodeID: string;
  readonly JobID: string;
  readonly JobVersion: number;
  readonly DesiredStatus: string;
  readonly ClientStatus: string;
}

interface NodeStub {
  readonly ID: string;
  readonly Name: string;
  readonly Status: string;
  readonly Drain: boolean;
}

/** Sends idempotent requests to the servers of a region, and retries them on the next one. */
export class RegionApi {
  readonly #region: ChaosRegion;
  #turn = 0;

  constructor(region: ChaosRegion) {
    this.#region = region;
  }

  get<T>(path: string): Promise<T> {
    return this.#json('GET', path);
  }

  put(path: string, body: object = {}): Promise<unknown> {
    return this.#json('PUT', path, body);
  }

  nodes(): Promise<readonly NodeStub[]> {
    return this.get('/v1/nodes');
  }

  async purge(jobId: string): Promise<void> {
    await this.#json('DELETE', `/v1/job/${jobId}?purge=true`);
  }

  /** The allocations that should run and have not ended. @param jobId - by default, all jobs */
  async live(jobId?: string): Promise<readonly AllocStub[]> {
    const path = jobId === undefined ? '/v1/allocations?task_states=false' : `/v1/job/${jobId}/allocations`;
    const all = await this.get<readonly AllocStub[]>(path);
    return all.filter(
      ({ DesiredStatus, ClientStatus }) =>
        DesiredStatus === 'run' && !['complete', 'failed', 'lost'].includes(ClientStatus),
    );
  }

  saveSnapshot(): Promise<Uint8Array> {
    return this.#retry(async (url) => new Uint8Array(await (await snapshot(url, {})).arrayBuffer()));
  }

  async restoreSnapshot(body: Uint8Array): Promise<void> {
    await this.#retry((url) => snapshot(url, { method: 'PUT', body }));
  }

  #json<T>(method: string, path: string, body?: object): Promise<T> {
    return this.#retry(async (url) => {
      const { status, text } = await request(url + path, {
        method,
        withinMs: REQUEST_TIMEOUT_MS,
        ...(body && { body }),
      });
      if (status === 404 && method === 'DELETE') return undefined as T;
      if (status !== 200) throw new Error(`${path}: ${status} ${text}`);
      return (text === '' ? undefined : JSON.parse(text)) as T;
    });
  }

  #retry<T>(send: (url: string) => Promise<T>): Promise<T> {
    return eventually(() => {
      const { urls } = this.#region;
      this.#turn += 1;
      return send(urls[this.#turn % urls.length] ?? '');
    });
  }
}

async function snapshot(url: string, init: RequestInit): Promise<Response> {
  const reply = await fetch(`${url}/v1/operator/snapshot`, { ...init, signal: AbortSignal.timeout(WITHIN_MS) });
  if (reply.status !== 200) throw new Error(`snapshot: ${reply.status} ${await reply.text()}`);
  return reply;
}
