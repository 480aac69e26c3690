export { SecretProvider } from './secret-provider.js';
export type { ProvidedSecret, SecretRequest } from './secret-provider.js';
export type { TaskCall } from './task-call.js';
export { TemplateFunction } from './template-function.js';
