import { rpcError } from '../errors.js';

/** A problem that a schema has found. */
interface SchemaIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

type SchemaResult<Request> =
  | { readonly value: Request; readonly issues?: undefined }
  | { readonly issues: readonly SchemaIssue[] };

/**
 * Validates a request and copies its known fields. This is the Standard Schema interface, which the schemas of Valibot,
 * Zod and ArkType implement.
 */
export interface RpcRequestSchema<Request> {
  readonly '~standard': {
    readonly validate: (value: unknown) => SchemaResult<Request> | Promise<SchemaResult<Request>>;
  };
}

/** Issues can quote the request, so they are truncated. */
const MAX_ISSUE_LENGTH = 300;

/** Returns the output of the schema, which is all that a handler gets. @throws RPC_MESSAGE_INVALID naming the field */
export async function decodeRequest(
  method: string,
  schema: RpcRequestSchema<unknown>,
  value: unknown,
): Promise<unknown> {
  const result = await schema['~standard'].validate(value);
  if (result.issues === undefined) return result.value;
  const { path = [], message = '' } = result.issues[0] ?? {};
  const field = path.map((part) => String(typeof part === 'object' ? part.key : part)).join('.');
  const issue = (field === '' ? message : `${field}: ${message}`).slice(0, MAX_ISSUE_LENGTH);
  throw rpcError(
    { code: 'RPC_MESSAGE_INVALID', method },
    `rpc: the request of ${method} is invalid: ${issue.replaceAll(/\p{Cc}/gu, ' ')}`,
  );
}
