import type { TaskHookContext } from '@steppe/client';
import { isMountedFile, OWN_FOLDER, PRIVATE_DIR, taskOwner } from '@steppe/client/internal';
import type { FileOwner } from '@steppe/client/files';
import type { Template as TemplateBlock } from '@steppe/domain';
import { join } from 'node:path';
import { FileTooLarge, readTaskFile, writeTaskFile } from '../files/task-file.js';
import { taskPath, type TaskPath } from '../files/task-path.js';

export interface TemplateFileDeps {
  readonly task: TaskHookContext;
  /** Whether `source` and `destination` must belong to the task. */
  readonly sandbox: 'on' | 'off';
}

/** An invalid `source` or `destination` of a template. */
export class TemplatePathError extends Error {}

/** One template of a task, with the file that it writes. */
export class TemplateFile {
  readonly block: TemplateBlock;
  readonly destination: TaskPath;
  /** The embedded template, or the content of its source file. */
  readonly source: string | Buffer;
  /** The newest complete output, while it is needed. */
  content: Uint8Array | undefined;
  readonly #owner: FileOwner | undefined;
  readonly #taskDirectory: string;

  private constructor(
    block: TemplateBlock,
    destination: TaskPath,
    source: string | Buffer,
    { owner, taskDirectory }: { readonly owner: FileOwner | undefined; readonly taskDirectory: string },
  ) {
    this.block = block;
    this.destination = destination;
    this.source = source;
    this.#owner = owner;
    this.#taskDirectory = taskDirectory;
  }

  /** Reads the template. @throws TemplatePathError */
  static async open(block: TemplateBlock, deps: TemplateFileDeps): Promise<TemplateFile> {
    const { sandbox, task } = deps;
    const destination = taskPath(task.interpolate(block.destination), task, sandbox === 'off' ? 'allowed' : 'below');
    if (destination === undefined) {
      const name = [OWN_FOLDER, PRIVATE_DIR].find((each) => block.destination.split('/').includes(each));
      const reserved = name === undefined ? '' : `, or is in the reserved ${name}`;
      throw new TemplatePathError(`template destination path escapes alloc directory${reserved}`);
    }
    const taskDirectory = task.folders().root;
    // Files outside of the allocation stay the agent's.
    const owner = destination.root === '/' ? undefined : taskOwner(taskDirectory);
    return new TemplateFile(block, destination, await readSource(block, deps), { owner, taskDirectory });
  }

  /** How errors name the template. */
  get name(): string {
    return this.block.source === '' ? '(dynamic)' : this.block.source;
  }

  /** Writes the newest output. @returns whether the file is new or different */
  write(): Promise<boolean> {
    const { gid, perms, uid } = this.block;
    const given = (id: number | undefined): number | undefined => (id !== undefined && id >= 0 ? id : undefined);
    const keepInode = isMountedFile(this.#taskDirectory, join(this.destination.root, this.destination.path));
    const attributes = { keepInode, mode: Number.parseInt(perms || '0644', 8), uid: given(uid), gid: given(gid) };
    const { buffer, byteOffset, length } = this.content ?? new Uint8Array();
    return writeTaskFile(this.destination, Buffer.from(buffer, byteOffset, length), attributes, this.#owner);
  }

  /** The content of the file from before the agent restarted. */
  async written(): Promise<Buffer | undefined> {
    // The task may have replaced it with a huge file, which must not keep the agent from recovering the task.
    return readTaskFile(this.destination).catch(() => undefined);
  }
}

async function readSource(
  { data, source }: TemplateBlock,
  { sandbox, task }: TemplateFileDeps,
): Promise<string | Buffer> {
  if (source === '') return data;
  if (data !== '') throw new TemplatePathError("template: cannot specify both 'source' and 'contents'");
  const place = taskPath(task.interpolate(source), task, sandbox === 'off' ? 'allowed' : 'refused');
  if (place === undefined) throw new TemplatePathError('template: template source path escapes alloc directory');
  const bytes = await readTaskFile(place).catch((error: unknown) => {
    throw error instanceof FileTooLarge ? new TemplatePathError(`template: ${error.message}`) : error;
  });
  if (bytes === undefined)
    throw new TemplatePathError(
      `template: failed to read template: open ${source}: no such file, or not a regular file`,
    );
  return bytes;
}
