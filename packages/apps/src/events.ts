import type { ApiClient } from '@steppe/api';

/** What happens while a project is built or a plan is applied. Later versions may add types. */
export type AppEvent =
  /** `detail` is of interest only on request. Messages can quote text that others have written. */
  | { readonly type: 'detail' | 'notice' | 'warning'; readonly message: string }
  | { readonly type: 'build-output'; readonly bytes: Uint8Array }
  | {
      readonly type: 'upload';
      readonly label: string;
      readonly state: 'skipped' | 'sending' | 'sent' | 'failed';
      readonly share: number;
    }
  | {
      readonly type: 'download';
      readonly label: string;
      readonly state: 'receiving' | 'received' | 'failed';
      readonly share: number;
    }
  | { readonly type: 'step'; readonly state: 'skipped' | 'started' }
  | { readonly type: 'step-output'; readonly stream: 'stdout' | 'stderr'; readonly bytes: Uint8Array }
  /** The servers have the change, and finish it without the caller. */
  | { readonly type: 'submitted'; readonly evaluationId: string; readonly warnings: string };

export type Report = (event: AppEvent) => void;

/** What the steps of a build or a change share. */
export interface Session {
  /** Sends its requests to the namespace of the app. */
  readonly client: ApiClient;
  readonly report: Report;
  readonly signal?: AbortSignal | undefined;
}
