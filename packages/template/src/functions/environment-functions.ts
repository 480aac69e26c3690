import { goFunction, type GoFunctions } from '../values/go-function.js';
import type { TemplateContext } from './template-context.js';

export function environmentFunctions({ env }: Pick<TemplateContext, 'env'>): GoFunctions {
  const read = (name: string): string | undefined => (Object.hasOwn(env, name) ? env[name] : undefined);
  return {
    env: goFunction(['string'], (name) => read(name) ?? ''),
    envOrDefault: goFunction(['string', 'string'], (name, otherwise) => read(name) ?? otherwise),
    mustEnv: goFunction(['string'], (name) => {
      const value = read(name) ?? '';
      if (value === '') throw new Error(`required environment variable ${name} is empty`);
      return value;
    }),
  };
}
