import { execFileSync, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Adds the seconds in a mapped file to the wall clock. Unlike a patched `Date`, it also reaches native code. */
const CLOCK_LIBRARY = `
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>
static volatile int64_t *shift;
__attribute__((constructor)) static void map_shift(void) {
  const char *path = getenv("CHAOS_CLOCK");
  int file = path ? open(path, O_RDONLY) : -1;
  if (file < 0) return;
  shift = mmap(NULL, sizeof *shift, PROT_READ, MAP_SHARED, file, 0);
  close(file);
}
int clock_gettime(clockid_t clock, struct timespec *now) {
  static int (*next)(clockid_t, struct timespec *);
  if (!next) next = dlsym(RTLD_NEXT, "clock_gettime");
  if (next(clock, now) != 0) return -1;
  if (shift && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) now->tv_sec += *shift;
  return 0;
}
int gettimeofday(struct timeval *out, void *zone) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  TIMESPEC_TO_TIMEVAL(out, &now);
  return 0;
}
time_t time(time_t *out) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return out ? *out = now.tv_sec : now.tv_sec;
}`;
const LIBRARY_FILE = 'clock.so';
const OWN_BOOT = 'mount --make-rprivate /proc && mount --bind "$0" /proc/sys/kernel/random/boot_id && exec "$@"';

/** Gives an agent a boot ID and a wall clock of its own. Those of the real machine never change. */
export class Machine {
  readonly #dataDirectory: string;

  /** @param dataDirectory - directly below a directory that {@link prepareMachines} has prepared */
  constructor(dataDirectory: string) {
    this.#dataDirectory = dataDirectory;
    writeFileSync(`${dataDirectory}.clock`, new BigInt64Array(1));
    this.reboot();
  }

  /** The command that runs Node.js on this machine. */
  get runner(): readonly string[] {
    const path = this.#dataDirectory;
    const boot = ['unshare', '--mount', '--propagation=unchanged', 'sh', '-c', OWN_BOOT, `${path}.boot`];
    const clock = ['env', `LD_PRELOAD=${join(dirname(path), LIBRARY_FILE)}`, `CHAOS_CLOCK=${path}.clock`];
    return [...boot, ...clock, process.execPath];
  }

  /** Like {@link runner}, for a clone. It has its disk at the original's path, and sees none of its processes or cgroups. */
  cloneRunner(originalDirectory: string): readonly string[] {
    const script = 'mount --bind "$0" "$1" && mount -t tmpfs -o ro none /sys/fs/cgroup && shift && "$@"; exit $?';
    const apart = ['unshare', '--pid', '--fork', '--mount-proc', '--kill-child'];
    return [...apart, 'sh', '-c', script, this.#dataDirectory, originalDirectory, ...this.runner];
  }

  reboot(): void {
    writeFileSync(`${this.#dataDirectory}.boot`, `${randomUUID()}\n`);
  }

  /** Sets the distance from the true time, also for running processes. */
  shiftClock(seconds: number): void {
    writeFileSync(`${this.#dataDirectory}.clock`, BigInt64Array.of(BigInt(seconds)), { flag: 'r+' });
  }
}

/**
 * Makes an empty directory a shared mount, so that all machines see the same mounts below it.
 * @returns a function that undoes it; `undefined` without a C compiler or the permission to mount
 */
export function prepareMachines(directory: string): (() => void) | undefined {
  const compile = ['-shared', '-fPIC', '-o', join(directory, LIBRARY_FILE), '-xc', '-'];
  if (spawnSync('cc', compile, { input: CLOCK_LIBRARY }).status !== 0) return undefined;
  if (spawnSync('mount', ['--bind', '--make-private', directory, directory]).status !== 0) return undefined;
  execFileSync('mount', ['--make-shared', directory]);
  return () => void spawnSync('umount', ['--lazy', directory]);
}
