import type { HookedTask } from '@steppe/client';
import type { Template as TemplateBlock } from '@steppe/domain';
import { readTaskFile, writeTaskFile } from '../files/task-file.js';
import type { TaskPlace } from '../files/task-place.js';
import { taskPlace } from '../files/task-place.js';

export interface TemplateFileDeps {
  readonly task: HookedTask;
  /** Whether `source` and `destination` must belong to the task. */
  readonly sandbox: 'on' | 'off';
}

/** A mistake in the `source` or the `destination` of a template. */
export class TemplatePlaceError extends Error {}

/** One template of a task, with the file that it writes. */
export class TemplateFile {
  readonly block: TemplateBlock;
  readonly destination: TaskPlace;
  /** The embedded template, or the content of its source file. */
  readonly source: string | Buffer;
  /** The newest complete output, while it is needed. */
  content: Uint8Array | undefined;

  private constructor(block: TemplateBlock, destination: TaskPlace, source: string | Buffer) {
    this.block = block;
    this.destination = destination;
    this.source = source;
  }

  /** Reads the template. @throws TemplatePlaceError */
  static async open(block: TemplateBlock, deps: TemplateFileDeps): Promise<TemplateFile> {
    const { sandbox, task } = deps;
    const destination = taskPlace(task.interpolate(block.destination), task, sandbox === 'off' ? 'allowed' : 'below');
    if (destination === undefined) throw new TemplatePlaceError('template destination path escapes alloc directory');
    return new TemplateFile(block, destination, await sourceOf(block, deps));
  }

  /** How errors name the template. */
  get name(): string {
    return this.block.source === '' ? '(dynamic)' : this.block.source;
  }

  /** Writes the newest output. @returns whether the file is new or different */
  write(): Promise<boolean> {
    const { gid, perms, uid } = this.block;
    const given = (id: number | undefined): number | undefined => (id !== undefined && id >= 0 ? id : undefined);
    const owner = { mode: Number.parseInt(perms || '0644', 8), uid: given(uid), gid: given(gid) };
    const { buffer, byteOffset, length } = this.content ?? new Uint8Array();
    return writeTaskFile(this.destination, Buffer.from(buffer, byteOffset, length), owner);
  }

  /** The content of the file from before the agent restarted. */
  async written(): Promise<Buffer | undefined> {
    return readTaskFile(this.destination);
  }
}

async function sourceOf(
  { data, source }: TemplateBlock,
  { sandbox, task }: TemplateFileDeps,
): Promise<string | Buffer> {
  if (source === '') return data;
  if (data !== '') throw new TemplatePlaceError("template: cannot specify both 'source' and 'contents'");
  const place = taskPlace(task.interpolate(source), task, sandbox === 'off' ? 'allowed' : 'refused');
  if (place === undefined) throw new TemplatePlaceError('template: template source path escapes alloc directory');
  const bytes = await readTaskFile(place);
  if (bytes === undefined)
    throw new TemplatePlaceError(`template: failed to read template: open ${source}: no such file`);
  return bytes;
}
