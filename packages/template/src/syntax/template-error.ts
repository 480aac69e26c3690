import { isSteppeError, SteppeError } from '@steppe/values';

/** Error codes of this package. */
export type TemplateErrorDetail =
  /** A template cannot be parsed. The message also has the line. */
  | { readonly code: 'TEMPLATE_SYNTAX'; readonly line: number; readonly reason: string }
  /** An action failed. `column` counts bytes from 0. The message also has the location. */
  | { readonly code: 'TEMPLATE_FAILED'; readonly line: number; readonly column: number; readonly reason: string }
  /** The rendered environment file cannot be parsed. The message includes the line. */
  | { readonly code: 'TEMPLATE_ENV_INVALID'; readonly line: number; readonly reason: string }
  /** A template is larger, deeper or slower than allowed, or writes too much. */
  | { readonly code: 'TEMPLATE_TOO_LARGE' };

export type TemplateError = SteppeError<TemplateErrorDetail>;

export const syntaxError = (line: number, reason: string): TemplateError =>
  new SteppeError({ code: 'TEMPLATE_SYNTAX', line, reason }, `parse: template: :${line}: ${reason}`);

/** @param name - the name from `define`; empty for the main template @param source - the part that failed */
export const executionError = (
  { line, column }: { readonly line: number; readonly column: number },
  { name, source, reason }: { readonly name: string; readonly source: string; readonly reason: string },
): TemplateError =>
  new SteppeError(
    { code: 'TEMPLATE_FAILED', line, column, reason },
    `execute: template: ${name}:${line}:${column}: executing "${name}" at <${source}>: ${reason}`,
  );

export const tooLarge = (message: string): TemplateError => new SteppeError({ code: 'TEMPLATE_TOO_LARGE' }, message);

export const isTemplateError = (error: unknown): error is TemplateError =>
  isSteppeError(error) && error.code.startsWith('TEMPLATE_');
