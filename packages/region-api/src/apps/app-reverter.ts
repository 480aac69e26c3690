import type { JobKey } from '@steppe/domain';
import type { ApiRequest } from '@steppe/http';
import { token } from '@steppe/runtime/di';

export interface AppRevert extends JobKey {
  readonly version: number;
  /** Without a choice, a revert that would change stored values is refused. */
  readonly keepValues?: boolean | undefined;
  /** The `JobModifyIndex` that the service job must still have. */
  readonly enforceIndex?: number | undefined;
}

export type RevertCaller = Pick<ApiRequest, 'token' | 'callerAddress' | 'signal'>;

export interface SubmittedRevert {
  readonly remark: string;
  readonly warnings: readonly string[];
}

/** Port: does what `steppe app revert -detach` does. The server app binds it, because only that has the helper. */
export type AppReverter = (revert: AppRevert, caller: RevertCaller) => Promise<SubmittedRevert>;
export const AppReverter = token<AppReverter>('@steppe/agent/AppReverter');
