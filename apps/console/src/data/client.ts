import { ApiClient, ConnectionFailed, type ApiRequest, type ApiResponse } from '@steppe/api';
import { fetchTransport } from '@steppe/api/internal';
import { StaleReads } from './outage/stale-reads.js';
import { region } from './region.js';
import { token } from './session.js';
import { Store } from './store.js';

/** The API is beside the console, perhaps below a path of another server. */
export const apiAddress = new URL('..', document.baseURI).href;

const transport = fetchTransport(apiAddress);

/** The last request that failed through no fault of its own, with the code of its error if it has one. */
export const lastFailure = new Store({ code: '' });

async function send(request: ApiRequest): Promise<ApiResponse> {
  try {
    // Pages of other origins cannot add this header, so the agent accepts writes even if a proxy has replaced `Host`.
    const headers = { ...request.headers, 'X-Requested-With': 'console' };
    const response = await transport.send({ ...request, headers });
    if (response.status >= 500) lastFailure.set({ code: response.header('x-steppe-error') ?? '' });
    return response;
  } catch (error) {
    if (error instanceof ConnectionFailed) lastFailure.set({ code: '' });
    throw error;
  }
}

export const staleReads = new StaleReads(send, () => Date.now());

export const client: ApiClient = new ApiClient({
  token,
  region,
  transport: { send: (request) => staleReads.send(request), open: (request) => transport.open(request) },
});
