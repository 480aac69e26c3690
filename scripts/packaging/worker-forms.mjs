// The names that the worker provides to extensions without the server's share in them.
import { AGENT_ERRORS } from '@steppe/agent-core/internal';
import { errorFactory, TableErrorMapper as PipelineErrorMapper } from '@steppe/http';
import { HTTP_ERRORS } from '@steppe/http/internal';
import { RESOURCE_CONTRACTS } from '@steppe/region-api/contracts';
import { serverOnly } from './provided/server-only.mjs';

export { nodeHost, runAgentCommand } from '@steppe/agent-core';
export { hostModule } from '@steppe/agent-core/di';

const TABLES = [HTTP_ERRORS, AGENT_ERRORS, ...RESOURCE_CONTRACTS.map(({ errors }) => errors)];

/** The texts of the region's own errors are in the server. */
export const API_ERRORS = Object.fromEntries(
  TABLES.flatMap((table) => Object.entries(table)).map(([code, { text, ...row }]) => [
    code,
    { ...row, text: text ?? serverOnly('@steppe/agent', `the error ${code}`) },
  ]),
);

export const apiError = errorFactory(API_ERRORS);

export class TableErrorMapper extends PipelineErrorMapper {
  constructor() {
    super(TABLES);
  }
}

/** Extensions declare their tables when they are imported. A worker stores nothing, so it needs no codec. */
export const defineTable = (definition) => Object.freeze({ indexes: {}, ...definition });
