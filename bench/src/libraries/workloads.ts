// What each library and its rival do in the benchmark. The programs are text, because they run in projects of their own.

export interface Workload {
  /** What programs import, without `@steppe/`. */
  readonly entry: string;
  readonly rival: { readonly name: string; readonly version: string };
  readonly operations: readonly Operation[];
}

interface Operation {
  /** `N` stands for the size. */
  readonly title: string;
  /** It also runs with ten times this. */
  readonly size: number;
  /**
   * Bodies of programs, which have the module as `library`, and `size`. They define `round`, which does some operations and returns
   * how many.
   */
  readonly ours: string;
  readonly theirs: string;
}

const ACL = `
  const acl = library.createAcl({ invoice: { capabilities: ['view', 'approve'] } });
  const compile = (ids) => {
    const invoice = Object.fromEntries(ids.map((id) => [id, { capabilities: ['view'] }]));
    const compiled = acl.compile([{ name: 'staff', rules: { invoice } }]);
    return (id) => compiled.allows('invoice', id, 'view');
  };`;
const CASL = `
  const compile = (ids) => {
    const rules = ids.map((id) => ({ action: 'view', subject: 'invoice', conditions: { id } }));
    const ability = library.createMongoAbility(rules, { detectSubjectType: () => 'invoice' });
    return (id) => ability.can('view', { id });
  };`;
const CHECK = `
  const ids = times(size, (i) => 'acme-' + i);
  const allows = compile(ids);
  const round = () => times(2000, (i) => assert(allows(ids[i % size]))).length;`;
const COMPILE = `
  let serial = 0;
  const round = () => {
    const ids = times(size, () => 'acme-' + serial++);
    assert(compile(ids)(ids[size / 2]));
    return 1;
  };`;

const GROUP = `group "GROUP" {
  count = 2
  network {
    port "http" {}
  }
  task "web" {
    driver = "exec"
    config {
      command = "server"
      args    = ["--verbose"]
    }
    resources {
      memory = 128
    }
  }
}
`;
const JOB = `const job = 'job "web" {\\n' + times(size, (i) => ${JSON.stringify(GROUP)}.replace('GROUP', i)).join('') + '}';`;

const IDLE = 'const round = () => sleep(4000, 4 * size);';
const ITEMS = `
  const round = async () => {
    assert.equal((await Promise.all(times(size, add)))[7], 14);
    return size;
  };`;
const LINES = `
  const fields = Object.fromEntries(times(size, (i) => ['field' + i, i % 2 ? i : 'value ' + i]));
  let lines = 0;
  const output = new Writable({ decodeStrings: false, write: (_text, _encoding, done) => (lines++, done()) });
  const round = async () => {
    lines = 0;
    times(1000, write);
    await setImmediate();
    assert(lines > 0);
    return 1000;
  };`;

export const WORKLOADS: readonly Workload[] = [
  {
    entry: 'acl',
    rival: { name: '@casl/ability', version: '7.1.4' },
    operations: [
      { title: 'a check with N rules', size: 20, ours: ACL + CHECK, theirs: CASL + CHECK },
      { title: 'compiling N new rules, and one check', size: 20, ours: ACL + COMPILE, theirs: CASL + COMPILE },
    ],
  },
  {
    entry: 'domain',
    rival: { name: '@cdktf/hcl2json', version: '0.21.0' },
    operations: [
      {
        title: 'a job file with N groups',
        size: 2,
        ours: `${JOB} const round = () => (assert.equal(library.parseJobFile(job).error, ''), 1);`,
        theirs: `${JOB} const round = async () => (assert((await library.parse('web.hcl', job)).job), 1);`,
      },
    ],
  },
  {
    entry: 'gossip',
    rival: { name: 'swim', version: '0.6.0' },
    operations: [
      {
        title: 'a second of an idle member, in a pool of N',
        size: 3,
        ours: `
          const seed = await library.createMember({ name: 'seed' });
          for (let i = 1; i < size; i++) await library.createMember({ name: 'm' + i, join: [seed.address] });
          ${IDLE}`,
        theirs: `
          const host = (i) => '127.0.0.1:' + (21000 + i);
          for (let i = 0; i < size; i++) {
            const member = new library.default({ local: { host: host(i) }, codec: 'json', interval: 1000, pingTimeout: 500, joinTimeout: 5000 });
            await promisify(member.bootstrap).call(member, i === 0 ? [] : [host(0)]);
          }
          ${IDLE}`,
      },
    ],
  },
  {
    entry: 'log-stream',
    rival: { name: 'pino', version: '10.4.0' },
    operations: [
      {
        title: 'a JSON line with N fields',
        size: 3,
        ours: `${LINES}
          const { logger } = library.createLogStream({ name: 'shop', json: true, output });
          const write = () => logger.info('order placed', fields);`,
        theirs: `${LINES}
          const logger = library.default({ name: 'shop' }, output);
          const write = () => logger.info(fields, 'order placed');`,
      },
    ],
  },
  {
    entry: 'profiling',
    rival: { name: '@datadog/pprof', version: '5.20.1' },
    operations: [
      {
        title: 'a CPU profile of N s of an idle program',
        size: 1,
        ours: `
          const profiler = library.createProfiler();
          const round = async () => (assert((await profiler.profile({ seconds: size })).bytes.length > 0), 1);`,
        theirs: `
          const capture = () => library.time.profile({ durationMillis: 1000 * size, intervalMicros: 10000 });
          const round = async () => (assert((await library.encode(await capture())).length > 0), 1);`,
      },
    ],
  },
  {
    entry: 'scheduler/pool',
    rival: { name: 'p-queue', version: '9.3.5' },
    operations: [
      {
        title: 'an item, of N that are queued at once',
        size: 1_000,
        ours: `${ITEMS}
          const pool = library.createWorkPool({ size: 8, handle: async (item) => 2 * item });
          const add = (item) => pool.run(item);`,
        theirs: `${ITEMS}
          const queue = new library.default({ concurrency: 8 });
          const add = (item) => queue.add(async () => 2 * item);`,
      },
    ],
  },
];
