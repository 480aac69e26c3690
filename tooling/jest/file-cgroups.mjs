// The cgroups of one system test file. They keep its tasks apart from those of other files, give it a share of the CPU that does
// not depend on how many processes the others have, and count its CPU time.
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

const ROOT = '/sys/fs/cgroup';
/** The files for the share of the CPU in versions 1 and 2, with their defaults. */
const DEFAULT_SHARES = { 'cpu.shares': 1_024, 'cpu.weight': 100 };
/** A cgroup stays busy until the kernel has ended its processes. */
const REMOVAL = { attempts: 100, pauseMs: 50 };

export class FileCgroups {
  /** @type {string[]} One for each hierarchy. */
  directories = [];

  /**
   * Creates nothing unless every hierarchy is writable.
   * @param {number} weight - the share of the CPU, as a multiple of the default
   */
  constructor(weight) {
    const name = `steppe-test-${process.pid}-${randomUUID()}`;
    try {
      for (const parent of findParents()) this.#create(parent, join(parent, name), weight);
    } catch {
      for (const directory of this.directories.splice(0)) rmdirSync(directory);
    }
  }

  /** @returns {number | undefined} the CPU time of all processes so far, including those that have ended */
  readCpuSeconds() {
    const [microseconds] = this.#find('cpu.stat').flatMap((file) => /^usage_usec (\d+)/.exec(read(file))?.[1] ?? []);
    if (microseconds !== undefined) return Number(microseconds) / 1e6;
    return this.#find('cpuacct.usage').map((file) => Number(read(file)) / 1e9)[0];
  }

  /** Removes them with all that the test has created below them. */
  async remove() {
    for (let attempt = 0; this.directories.length > 0 && attempt < REMOVAL.attempts; attempt += 1) {
      if (attempt > 0) await delay(REMOVAL.pauseMs);
      this.directories = this.directories.filter((directory) => !removeTree(directory));
    }
  }

  #create(parent, directory, weight) {
    if (parent === ROOT) {
      const controllers = read(join(ROOT, 'cgroup.controllers')).replaceAll(/\w+/g, '+$&');
      writeFileSync(join(ROOT, 'cgroup.subtree_control'), controllers);
    }
    removeAbandoned(parent);
    mkdirSync(directory);
    this.directories.push(directory);
    const write = (name, value) => writeFileSync(join(directory, name), String(value));
    // A new cpuset of version 1 is empty, and takes no processes.
    if (existsSync(join(directory, 'cpuset.effective_cpus'))) {
      for (const name of ['cpuset.cpus', 'cpuset.mems']) write(name, read(join(parent, name)));
    }
    for (const [name, shares] of Object.entries(DEFAULT_SHARES)) {
      if (existsSync(join(directory, name))) write(name, shares * weight);
    }
  }

  #find(name) {
    return this.directories.map((directory) => join(directory, name)).filter((file) => existsSync(file));
  }
}

const read = (file) => readFileSync(file, 'utf8').trim();

/** In version 1, the cgroups of this process, whose limits then still apply. In version 2, only the root can be a parent. */
function findParents() {
  const own = read('/proc/self/cgroup')
    .split('\n')
    .map((line) => line.split(':'));
  return read('/proc/self/mounts')
    .split('\n')
    .map((line) => line.split(' '))
    .filter(([, path, type]) => path.startsWith(ROOT) && type.startsWith('cgroup'))
    .map(([, path, type, options]) => {
      if (type === 'cgroup2') return path;
      const [, , cgroup] = own.find(([, controllers]) => options.split(',').includes(controllers.split(',')[0]));
      // In a container, the mount's root may already be that cgroup.
      return existsSync(join(path, cgroup)) ? join(path, cgroup) : path;
    });
}

/** An interrupted run cannot remove its cgroups. */
function removeAbandoned(parent) {
  for (const name of readdirSync(parent)) {
    const [, pid] = /^steppe-test-(\d+)-/.exec(name) ?? [];
    if (pid !== undefined && !existsSync(`/proc/${pid}`)) removeTree(join(parent, name));
  }
}

/** @returns {boolean} whether the cgroup is gone */
function removeTree(directory) {
  try {
    // Frozen processes do not end.
    if (existsSync(join(directory, 'freezer.state'))) writeFileSync(join(directory, 'freezer.state'), 'THAWED');
    const children = readdirSync(directory, { withFileTypes: true }).filter((entry) => entry.isDirectory());
    for (const { name } of children) removeTree(join(directory, name));
    rmdirSync(directory);
    return true;
  } catch (error) {
    return error.code === 'ENOENT';
  }
}
