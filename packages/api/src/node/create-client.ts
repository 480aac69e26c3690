import { ApiClient, type ApiClientOptions } from '../api-client.js';
import type { Loose } from '../operation-types.js';
import { connectionOptions, type ConnectionOptions } from './connection-options.js';
import { NodeTransport } from './node-transport.js';
import type { Environment } from './proxy.js';

/**
 * Creates a client that finds its agent as Nomad's own programs do: with the given options, then with variables such as
 * `NOMAD_ADDR`, `NOMAD_TOKEN` and `NOMAD_CACERT`, then at `http://127.0.0.1:4646`. `NOMAD_…` may also be called `STEPPE_…`.
 * @throws an `Error` for a variable with an invalid value
 */
export function createClient(
  { retries, ...given }: Loose<Partial<ConnectionOptions>> & Pick<ApiClientOptions, 'retries'> = {},
  environment: Environment = process.env,
): ApiClient {
  const options = connectionOptions(given, environment);
  const { token, region, namespace } = options;
  return new ApiClient({
    token,
    region,
    namespace,
    transport: new NodeTransport(options),
    ...(retries === undefined ? {} : { retries }),
  });
}
