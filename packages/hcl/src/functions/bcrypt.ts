import { lazyLibrary } from '@steppe/values/internal';
import { randomBytes } from 'node:crypto';
import { BudgetError } from '../evaluation/budget.js';
import { NUMBER, TEXT } from '../values/type.js';
import { text } from '../values/value.js';
import { countAt, stringArgument } from './arguments.js';
import { FunctionError, type HclFunction } from './hcl-function.js';
import { requireBcrypt } from './libraries.cjs';

const loadBcrypt = lazyLibrary(requireBcrypt);

export interface BcryptOptions {
  /** Each step doubles the time; 14 takes seconds. Default 31, the maximum. */
  readonly maxCost?: number;
  /** Maximum number of calls. Default: no limit. */
  readonly maxCalls?: number;
}

const DEFAULT_COST = 10;
const MIN_COST = 4;
const MAX_COST = 31;
const SALT_BYTES = 16;
const MAX_PASSWORD_BYTES = 72;

/** Creates the function `bcrypt`. It counts its calls, so create a new one for each evaluated file. */
export function bcryptFunction({ maxCost = MAX_COST, maxCalls = Infinity }: BcryptOptions = {}): HclFunction {
  let calls = 0;
  return {
    parameters: [{ name: 'str', type: TEXT }],
    rest: { name: 'cost', type: NUMBER },
    returns: TEXT,
    call: (args) => {
      const password = stringArgument(args[0]);
      if (args.length > 2) throw new FunctionError('bcrypt() takes no more than two arguments');
      const wanted = args.length === 1 ? DEFAULT_COST : countAt(args, 1);
      const cost = wanted < MIN_COST ? DEFAULT_COST : wanted;
      if (cost > MAX_COST)
        throw new FunctionError(`cost ${cost} is outside allowed range (${MIN_COST},${MAX_COST})`, 1);
      if (cost > maxCost) throw new BudgetError(`The cost of "bcrypt" can be ${maxCost} at most.`);
      if (Buffer.byteLength(password) > MAX_PASSWORD_BYTES) {
        throw new FunctionError(`the password is longer than ${MAX_PASSWORD_BYTES} bytes`, 0);
      }
      calls += 1;
      if (calls > maxCalls) throw new BudgetError(`The limit for calls of "bcrypt" is ${maxCalls}.`);
      const { encodeBase64, hashSync } = loadBcrypt();
      const salt = encodeBase64(randomBytes(SALT_BYTES), SALT_BYTES);
      return text(hashSync(password, `$2a$${String(cost).padStart(2, '0')}$${salt}`));
    },
  };
}
