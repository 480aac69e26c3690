import { token } from '@steppe/runtime/di';
import type { ExecOptions } from '../drivers/exec/exec-options.js';

/** Options of the `java` driver; default: those of `exec`. */
export const JavaOptions = token<ExecOptions>('@steppe/client/JavaOptions');
