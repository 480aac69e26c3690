import type { Variables } from '../hooks/allocation-hook.js';

/** Nomad leaves hyphens in the names of these variables. */
const WITH_HYPHENS = /^NOMAD_(?:HOST_IP|HOST_ADDR|ALLOC_(?:PORT|IP|ADDR|INTERFACE)|IPv[46])_[A-Za-z0-9_.-]*$/;

/** Variable names contain letters, digits, underscores and, as in Nomad, dots. */
export const variableName = (text: string): string => text.replace(/[^A-Za-z0-9_.]/g, '_');

/** Gives Nomad's variables the names that a process sees. @param written - with labels and keys as the job has them */
export function processVariables(written: Variables): Variables {
  const variables: Record<string, string> = {};
  for (const [name, value] of Object.entries(written)) {
    variables[variableName(name)] = value;
    if (WITH_HYPHENS.test(name)) variables[name] = value;
  }
  return variables;
}
