import { SteppeError } from '@steppe/values';

/** These errors reach programs through `@steppe/apps`, so they use that package's codes. */
type Code = 'APP_DOWNLOAD_FAILED' | 'APP_PROJECT_INVALID' | 'APP_SETTING_INVALID';

export const workstationError = (code: Code, message: string, options?: { readonly cause: unknown }): SteppeError =>
  new SteppeError({ code }, message, options);
