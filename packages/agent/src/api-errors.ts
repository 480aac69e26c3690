import { AGENT_ERRORS } from '@steppe/agent-core/internal';
import { errorFactory, TableErrorMapper as PipelineErrorMapper, type ErrorTable } from '@steppe/http';
import { HTTP_ERRORS } from '@steppe/http/internal';
import { REGION_ERRORS, type RegionErrorCode } from '@steppe/region';
import { RESOURCE_CONTRACTS } from '@steppe/region-api/contracts';
import type { SteppeError } from '@steppe/values';

type Intersection<Union> = (Union extends unknown ? (each: Union) => void : never) extends (all: infer All) => void
  ? All
  : never;

type Rows = typeof HTTP_ERRORS & typeof AGENT_ERRORS & Intersection<(typeof RESOURCE_CONTRACTS)[number]['errors']>;

type ApiErrors = {
  readonly [Code in keyof Rows]: Rows[Code] extends { text: unknown }
    ? Rows[Code]
    : Rows[Code] & { readonly text: (typeof REGION_ERRORS)[Code & RegionErrorCode] };
};

const TABLES: readonly ErrorTable[] = [HTTP_ERRORS, AGENT_ERRORS, ...RESOURCE_CONTRACTS.map(({ errors }) => errors)];

/** All built-in errors of the API, with their HTTP status and text. */
export const API_ERRORS = Object.fromEntries(
  TABLES.flatMap((table) => Object.entries(table)).map(([code, { text, ...row }]) => [
    code,
    { ...row, text: text ?? REGION_ERRORS[code as RegionErrorCode] },
  ]),
) as ApiErrors;

export type ApiErrorCode = keyof ApiErrors;

export interface ApiErrorDetail {
  readonly code: ApiErrorCode;
  readonly status: number;
}

export type ApiError = SteppeError<ApiErrorDetail>;

type Values<Code extends ApiErrorCode> = ApiErrors[Code]['text'] extends (...values: infer V) => string ? V : [];

/** Creates a built-in error and fills `values` into its text. */
export const apiError = errorFactory(API_ERRORS) as <Code extends ApiErrorCode>(
  code: Code,
  ...values: Values<Code>
) => ApiError;

/** Maps all built-in errors to their status and text. */
export class TableErrorMapper extends PipelineErrorMapper {
  constructor() {
    super(TABLES);
  }
}
