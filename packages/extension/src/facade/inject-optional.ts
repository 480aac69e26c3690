import { inject, optional, type ServiceIdentifier } from 'inversify';

/** Like `@inject`, but injects `undefined` if the token is not bound, as those of the server role are on a worker. */
export function injectOptional(token: ServiceIdentifier): ParameterDecorator & PropertyDecorator {
  return (...place: unknown[]): void => {
    for (const decorator of [inject(token), optional()]) Reflect.apply(decorator, undefined, place);
  };
}
