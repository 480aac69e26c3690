import { SteppeError } from '@steppe/values';

/** Programs get these errors from `@steppe/apps`, so they have its codes. */
type Code = 'APP_DOWNLOAD_FAILED' | 'APP_PROJECT_INVALID' | 'APP_SETTING_INVALID';

export const workstationError = (code: Code, message: string, options?: { readonly cause: unknown }): SteppeError =>
  new SteppeError({ code }, message, options);
