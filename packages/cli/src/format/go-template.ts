import { fromJson, Template } from '@steppe/template';
import { isTemplateError } from '@steppe/template/internal';

/**
 * Renders a Go template with a reply of the API. Whole numbers are integers.
 * @param data - a decoded JSON value; fields are its keys
 * @throws an `Error` that describes the mistake in the template and its line
 */
export function renderGoTemplate(template: string, data: unknown): string {
  try {
    return new Template(template).render({ dot: fromJson(data, { integers: true }), missingKey: 'api' });
  } catch (error) {
    if (!isTemplateError(error) || !('reason' in error.detail)) throw error;
    const { line, reason } = error.detail;
    throw new Error(`template:${line}: ${reason}`, { cause: error });
  }
}
