import type { ApiClient } from '@steppe/api';

type Level = 'detail' | 'notice' | 'warning';

interface Transfer<Type, State> {
  readonly type: Type;
  readonly label: string;
  readonly state: State;
  readonly share: number;
}

export type Progress =
  | { readonly type: Level; readonly message: string }
  | Transfer<'upload', 'skipped' | 'sending' | 'sent' | 'failed'>
  | Transfer<'download', 'receiving' | 'received' | 'failed'>;

export type Report = (event: Progress) => void;

/** The client, progress reporter and abort signal that the requests of one operation share. */
export interface Session {
  readonly client: ApiClient;
  readonly report: Report;
  readonly signal?: AbortSignal | undefined;
}

export const messagesTo =
  (report: Report, type: Level) =>
  (message: string): void =>
    report({ type, message });
