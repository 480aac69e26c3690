import type { Budget } from '../evaluation/budget.js';
import type { Type } from '../values/type.js';
import type { Value } from '../values/value.js';

export interface Parameter {
  /** Name in errors: `Invalid value for "str" parameter`. */
  readonly name: string;
  /** Type to which arguments are converted before the call; `any` accepts every value unchanged. */
  readonly type: Type;
  /** Whether null may be passed. Otherwise it is an error, and the function is not called. */
  readonly allowsNull?: boolean;
  /** Whether unknown values may be passed. Otherwise the result is unknown, and the function is not called. */
  readonly allowsUnknown?: boolean;
}

/** Resources available to functions. */
export interface FunctionContext {
  /**
   * Functions must reserve the size of a string or collection here before creating it, if the size depends on their
   * input.
   */
  readonly budget: Budget;
}

/** A function for use in expressions. */
export interface HclFunction {
  readonly parameters: readonly Parameter[];
  /** Parameter for any number of arguments after `parameters`. */
  readonly rest?: Parameter;
  /** Type of the result, if it does not depend on the arguments; used for calls with unknown values. Default `any`. */
  readonly returns?: Type;
  /**
   * Receives the converted arguments in order. None of them is null or unknown unless its parameter allows it.
   * @throws {@link FunctionError}
   */
  call(args: readonly Value[], context: FunctionContext): Value;
}

/**
 * Error of a function. With the position of an argument, it is shown as
 * `Invalid function argument; Invalid value for "NAME" parameter: TEXT.`, otherwise as
 * `Error in function call; Call to function "NAME" failed: TEXT.`
 */
export class FunctionError extends Error {
  readonly argument: number | undefined;

  constructor(message: string, argument?: number) {
    super(message);
    this.argument = argument;
  }
}
