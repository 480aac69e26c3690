import type { ApiClient } from '@steppe/api';
import { listProgram, sendProgram } from '../built-in/program-files.js';
import type { IngressSettings } from './ingress-settings.js';

type Files = ReturnType<typeof listProgram>;

export const listController = (): Files =>
  listProgram({ packageName: '@steppe/apps', name: 'ingress-controller', from: import.meta.url });

export const uploadController = async (client: ApiClient, files: Files): Promise<IngressSettings['controller']> => ({
  ...(await sendProgram(client, files, 'controller')),
  isIssuer: true,
});
