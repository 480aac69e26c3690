// Decides which worker runs each test file that shares its modules. A worker has to load and warm up a package before its first
// file, which costs more than most files do, so as few workers as possible get the files of one package.

/**
 * Runs files in their order, except that a worker stays with its package, and leaves the packages of other workers to the end.
 * @template File, Worker
 * @param {readonly File[]} files
 * @param {object} options
 * @param {readonly Worker[]} options.workers
 * @param {(file: File) => string} options.packageOf
 * @param {(file: File, worker: Worker) => Promise<void>} options.run
 */
export async function runByPackage(files, { workers, packageOf, run }) {
  const waiting = [...files];
  /** @type {Map<Worker, string>} */
  const current = new Map();

  const work = async (worker) => {
    while (waiting.length > 0) {
      const taken = new Set(current.values());
      const file =
        waiting.find((each) => packageOf(each) === current.get(worker)) ??
        waiting.find((each) => !taken.has(packageOf(each))) ??
        waiting[0];
      waiting.splice(waiting.indexOf(file), 1);
      current.set(worker, packageOf(file));
      await run(file, worker);
    }
  };
  await Promise.all(workers.map(work));
}
