import { hookFailure, type TaskHookContext, type Variables } from '@steppe/client';
import { TASK_EVENTS } from '@steppe/client/internal';
import { parseEnvFile, textFromBytes } from '@steppe/template';
import { errorMessage } from '@steppe/values';
import type { TemplateFile } from './template-file.js';

/**
 * The variables in the files with `env`.
 * @param starting - the task, unless it is already running
 * @throws CLIENT_HOOK_FAILED
 */
export function envVariables(files: readonly TemplateFile[], starting?: Pick<TaskHookContext, 'note'>): Variables {
  let variables: Variables = {};
  for (const { block, content } of files) {
    if (!block.env || content === undefined) continue;
    try {
      // An earlier release may have started the task in spite of bytes that are not UTF-8.
      const text = starting === undefined ? Buffer.from(content).toString() : textFromBytes(content);
      const lines: number[] = [];
      variables = { ...variables, ...parseEnvFile(text, (line) => lines.push(line)) };
      if (lines.length === 0) continue;
      const place = `Line ${lines[0]} of env template "${block.destination}"`;
      starting?.note(TASK_EVENTS.template(`${place} loses quotes; quote the value with toJSON`));
    } catch (error) {
      // A task that is already running keeps its variables, because an earlier release may have parsed the file by
      // other rules.
      if (starting === undefined) continue;
      const reason = `error parsing env template "${block.destination}": ${errorMessage(error)}`;
      const event = TASK_EVENTS.killingBecause(`Template failed to read environment variables: ${reason}`);
      throw hookFailure(event, 'fail', error);
    }
  }
  return variables;
}
