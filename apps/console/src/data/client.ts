import { ApiClient, fetchTransport } from '@steppe/api';
import { region } from './region.js';
import { token } from './session.js';

/** The API is beside the console, perhaps below a path of another server. */
export const apiAddress = new URL('..', document.baseURI).href;

const transport = fetchTransport(apiAddress);

export const client = new ApiClient({
  token,
  region,
  transport: {
    // Pages of other origins cannot add this header, so the agent accepts writes even if a proxy has replaced `Host`.
    send: (request) => transport.send({ ...request, headers: { ...request.headers, 'X-Requested-With': 'console' } }),
    open: (request) => transport.open(request),
  },
});
