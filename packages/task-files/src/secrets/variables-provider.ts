import type { TaskApi } from '@steppe/client';
import { decodeJson } from '@steppe/domain/decoding/internal';
import type { SecretProvider } from '@steppe/extension';
import { RESPONSE, urlOf, VARIABLE } from '../templates/api-source.js';

/** The provider `nomad`, which reads variables with the task's identity. */
export const variablesProvider = (api: Pick<TaskApi, 'get'>): SecretProvider => ({
  name: 'nomad',
  async read({ path, parameters }, { namespace, token, signal }) {
    const encoded = path.split('/').map(encodeURIComponent).join('/');
    const url = urlOf(`/v1/var/${encoded}`, { namespace: parameters['namespace'] || namespace });
    const { status, body } = await api.get(url, { token, signal });
    if (status === 404) return undefined;
    if (status !== 200) throw new Error(body || `status ${status}`);
    return { values: decodeJson(VARIABLE, body, RESPONSE).Items };
  },
});
