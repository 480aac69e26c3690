import { SteppeError } from '@steppe/values';

export type AppErrorCode =
  | 'APP_BUILD_FAILED'
  | 'APP_CHANGED'
  | 'APP_DOWNLOAD_FAILED'
  | 'APP_NO_ROOM'
  | 'APP_NOT_FOUND'
  | 'APP_PROJECT_INVALID'
  | 'APP_REFUSED'
  | 'APP_SETTING_INVALID';

export const appError = (code: AppErrorCode, message: string, options?: { readonly cause: unknown }): SteppeError =>
  new SteppeError({ code }, message, options);
