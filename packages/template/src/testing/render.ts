import type { TemplateContext } from '../functions/template-context.js';
import { isTaskFunction, taskFunctions } from '../functions/task-functions.js';
import { Template } from '../template.js';

const NOTHING: TemplateContext = {
  env: {},
  data: { read: () => ({ state: 'pending' }) },
  now: () => Date.UTC(2026, 11, 3, 19, 5, 7, 730),
  interfaces: () => [],
};

/** Renders a template with the functions of tasks, without any data. */
export const renderTemplate = (source: string, context: Partial<TemplateContext> = {}): string =>
  new Template(source, { hasFunction: isTaskFunction }).render({
    functions: taskFunctions({ ...NOTHING, ...context }),
    missingKey: 'zero',
  });

/** Renders a pipeline, such as `add 1 2`. */
export const renderExpression = (expression: string, context: Partial<TemplateContext> = {}): string =>
  renderTemplate(`{{ ${expression} }}`, context);
