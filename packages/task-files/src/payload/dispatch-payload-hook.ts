import type { AllocationHook, AllocHookContext, AttachedHook, TaskHookContext } from '@steppe/client';
import { HOOK_ORDER, taskOwner } from '@steppe/client/internal';
import { errorMessage } from '@steppe/values';
import { writeTaskFile } from '../files/task-file.js';
import { taskPath } from '../files/task-path.js';

/** Writes the payload of a dispatched job to the files that its tasks name. */
export class DispatchPayloadHook implements AllocationHook {
  readonly name = 'dispatch_payload';
  readonly onlyDeclaredTokens: boolean = true;
  readonly order = HOOK_ORDER.dispatchPayload;

  attach(allocation: AllocHookContext): AttachedHook | undefined {
    const { payload = '' } = allocation.current().job;
    if (payload === '') return undefined;
    return {
      forTask: (task) => {
        const { file = '' } = task.task().dispatchPayload ?? {};
        return file === '' ? undefined : { prepare: () => writePayload(task, file, payload) };
      },
    };
  }
}

/** @param payload - in base64 */
async function writePayload(task: TaskHookContext, file: string, payload: string): Promise<undefined> {
  const place = taskPath(`local/${file}`, task, 'below');
  if (place === undefined) throw new Error('destination escapes allocation directory');
  try {
    const owner = taskOwner(task.folders().root);
    await writeTaskFile(place, Buffer.from(payload, 'base64'), { mode: 0o777 & ~process.umask() }, owner);
  } catch (error) {
    throw new Error(`invalid destination path: ${errorMessage(error)}`, { cause: error });
  }
}
