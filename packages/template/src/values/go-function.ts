import type { GoFunction, GoValue, ParameterType, ParameterValues } from './go-value.js';

type Arguments<P extends readonly ParameterType[]> = { -readonly [N in keyof P]: ParameterValues[P[N]] };

/** Defines a function with a fixed number of parameters. */
export const goFunction = <const P extends readonly ParameterType[]>(
  parameters: P,
  call: (...args: Arguments<P>) => GoValue,
): GoFunction => ({
  parameters,
  rest: undefined,
  // The evaluator has converted the arguments to the types of the parameters.
  call: (args) => call(...(args as unknown as Arguments<P>)),
});

/** Defines a variadic function. */
export const goVariadic = <const P extends readonly ParameterType[], R extends ParameterType>(
  parameters: P,
  rest: R,
  call: (...args: [...Arguments<P>, ...ParameterValues[R][]]) => GoValue,
): GoFunction => ({
  parameters,
  rest,
  call: (args) => call(...(args as unknown as [...Arguments<P>, ...ParameterValues[R][]])),
});

export type GoFunctions = Readonly<Record<string, GoFunction>>;
