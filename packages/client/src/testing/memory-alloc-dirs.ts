import { DiskAllocDirs, type AllocDirectoryEntry, type AllocDirs, type TaskFolders } from '../alloc-fs/alloc-dirs.js';

/** Records which directories would be created. */
export class MemoryAllocDirs implements AllocDirs {
  readonly directories = new Set<string>();
  readonly tokens = new Map<string, string>();
  /** Error message for token writes; `undefined` lets them succeed. */
  tokenFailure: string | undefined;
  readonly shared: string[] = [];
  readonly opened: string[] = [];
  readonly #paths = new DiskAllocDirs('/allocs');

  root(allocId: string): string {
    return this.#paths.root(allocId);
  }

  task(allocId: string, task: string): TaskFolders {
    return this.#paths.task(allocId, task);
  }

  async make(allocId: string, tasks: readonly string[]): Promise<void> {
    for (const task of tasks) this.task(allocId, task);
    this.directories.add(allocId);
  }

  async share(allocId: string): Promise<void> {
    this.shared.push(allocId);
  }

  async open(allocId: string, tasks: readonly string[], { isPrivate }: { readonly isPrivate: boolean }): Promise<void> {
    this.opened.push(`${tasks.join(' ')} of ${allocId}${isPrivate ? ', private' : ''}`);
  }

  async writeToken(allocId: string, task: string, path: string, token: string): Promise<void> {
    if (this.tokenFailure !== undefined) throw new Error(this.tokenFailure);
    this.tokens.set(`${allocId}/${task}/${path}`, token);
  }

  async list(): Promise<readonly AllocDirectoryEntry[]> {
    return [...this.directories].map((allocId) => ({ allocId, tasks: [this.task(allocId, 'main').root] }));
  }

  async remove(allocId: string): Promise<void> {
    this.directories.delete(allocId);
  }

  async handOver(): Promise<void> {}

  async discardSecrets(): Promise<void> {}
}
