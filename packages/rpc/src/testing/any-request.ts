import type { RpcRequestSchema } from '../method/request-schema.js';

/** Accepts every request as it is, for tests that are not about requests. */
export const anyRequest: RpcRequestSchema<never> = {
  '~standard': { validate: (value) => ({ value: value as never }) },
};
