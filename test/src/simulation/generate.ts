import { SeededRandom } from '@steppe/runtime/simulation';
import { withApp } from './app-inputs.js';
import { AFFINITY_NAMES, CONDITION_NAMES } from './conditions.js';
import { CSI_REQUEST_NAMES, CSI_REQUESTS, PLUGIN } from './csi/volume-uses.js';
import { withFullDisk } from './full-disk-inputs.js';
import type { History, Step } from './history.js';
import { withIngress } from './ingress-inputs.js';
import { isBatch, isOnEveryNode, type JobFile } from './job-file.js';
import type { Machine } from './machine.js';
import { withPrivatePorts } from './private-port-inputs.js';
import { RARE_FEATURES, withRareInputs } from './rare-inputs.js';
import { withAgentRestarts } from './restart-inputs.js';
import { SCENES, type Scene } from './scenes.js';
import { withBursts } from './burst-inputs.js';
import { withWaitingGroup } from './waiting-group-inputs.js';

const USUAL_FEATURES = [
  'batch',
  'system',
  'sysbatch',
  'launches',
  'groups',
  'canaries',
  'auto-revert',
  'constraints',
  'operators',
  'affinities',
  'pools',
  'equipment',
  'resources',
  'distinct',
  'spread',
  'ports',
  'volumes',
  'sticky-disks',
  'disconnect',
  'priorities',
  'reschedule',
  'scarcity',
  'scaling',
  'stops',
  'reverts',
  'policy-changes',
  'deployment-commands',
  'drains',
  'node-changes',
  'restarts',
  'bad-releases',
  'crashes',
  'lost-nodes',
  'late-reports',
  'new-leaders',
  'slow-commits',
  'races',
  'failed-writes',
  'lying-nodes',
  'forced-gc',
  'disk-pressure',
  'csi',
] as const;

type Feature = (typeof USUAL_FEATURES)[number];

export const FEATURES = [
  ...USUAL_FEATURES,
  ...RARE_FEATURES,
  'ingress',
  'waiting-group',
  'bursts',
  'app',
  'agent-restarts',
  'full-disk',
];

/** Features that share code or data. Chance alone would rarely turn on all of a set. */
const THEMES: readonly (readonly Feature[])[] = [
  ['canaries', 'disconnect', 'lost-nodes'],
  ['canaries', 'volumes', 'spread', 'scaling', 'stops'],
  ['canaries', 'system', 'drains', 'constraints'],
  ['crashes', 'reschedule', 'scaling'],
  ['bad-releases', 'auto-revert', 'deployment-commands', 'drains', 'lost-nodes'],
  ['batch', 'sysbatch', 'disconnect', 'new-leaders', 'forced-gc'],
  ['system', 'scarcity', 'drains', 'node-changes', 'lost-nodes'],
  ['batch', 'sysbatch', 'launches', 'drains', 'lost-nodes'],
  ['ports', 'node-changes', 'scarcity', 'priorities'],
  ['priorities', 'scarcity', 'resources', 'system'],
  ['operators', 'affinities', 'spread', 'distinct', 'node-changes'],
  ['races', 'drains', 'lost-nodes', 'stops', 'scarcity', 'crashes'],
  ['ports', 'equipment', 'priorities', 'resources'],
  ['drains', 'sticky-disks', 'bad-releases', 'late-reports', 'forced-gc'],
  ['restarts', 'crashes', 'lost-nodes', 'new-leaders'],
  ['csi', 'races', 'drains', 'stops'],
  ['csi', 'lost-nodes', 'new-leaders', 'drains', 'stops'],
];

/** From races, through heartbeats and deadlines, to the thresholds of garbage collection. */
const WAITS = [0, 0, 0.01, 0.3, 2, 8, 15, 15, 40, 40, 90, 90, 400, 700, 1_500, 5_000, 20_000];

/** Every seventh seed has rare inputs too. */
const RARE_REMAINDER = 2;
/** Further inputs, for the seeds with this remainder. */
const ADDITIONS = [
  { feature: 'ingress', divisor: 11, remainder: 3, add: withIngress },
  { feature: 'waiting-group', divisor: 13, remainder: 5, add: withWaitingGroup },
  { feature: 'bursts', divisor: 17, remainder: 1, add: withBursts },
  { feature: 'app', divisor: 19, remainder: 15, add: withApp },
  { feature: 'private-ports', divisor: 29, remainder: 11, add: withPrivatePorts },
  { feature: 'agent-restarts', divisor: 23, remainder: 9, add: withAgentRestarts },
  { feature: 'full-disk', divisor: 31, remainder: 7, add: withFullDisk },
];

/** The history of a seed. Each seed has its own subset of features, because some hide the faults of others. */
export function generate(seed: number): History & { readonly features: readonly string[] } {
  const generator = new Generator(seed);
  const steps = generator.steps();
  const rare = seed % 7 === RARE_REMAINDER ? withRareInputs(steps, new SeededRandom(seed)) : { features: [], steps };
  const additions = ADDITIONS.filter(({ divisor, remainder }) => seed % divisor === remainder);
  return {
    seed,
    features: [...generator.features, ...rare.features, ...additions.map(({ feature }) => feature)],
    steps: additions.reduce((all, { add }) => add(all, new SeededRandom(seed)), rare.steps),
  };
}

class Generator {
  readonly features: readonly Feature[];
  readonly #random: SeededRandom;
  readonly #nodes: readonly string[];
  /** The sources of the CSI volumes that jobs use. */
  readonly #sources: readonly string[];
  readonly #jobs: readonly (readonly [string, JobFile])[];
  /** Steps that undo earlier ones, such as the return of a node. */
  readonly #later: Step[] = [];
  #release = 0;

  constructor(seed: number) {
    this.#random = new SeededRandom(~seed);
    const share = this.#pick([0.1, 0.25, 0.4, 0.6]);
    const theme = this.#pick(THEMES);
    this.features = USUAL_FEATURES.filter((feature) => this.#chance(share) || theme.includes(feature));
    this.#nodes = ['n1', 'n2', 'n3', 'n4', 'n5'].slice(0, this.#pick([1, 2, 2, 3, 3, 4, 5]));
    this.#sources = this.#pick([['disk'], ['log'], ['share'], ['own'], ['disk', 'log', 'share', 'own']]);
    this.#jobs = (this.#chance(0.8) ? ['a', 'b', 'c', 'd'] : ['d', 'a', 'b', 'c'])
      .slice(0, this.#pick([1, 1, 2, 2, 3, 4]))
      .map((id) => [id, this.#file()]);
  }

  steps(): readonly Step[] {
    const steps: Step[] = [
      ...this.#nodes.map((node): Step => ({ do: 'configure', node, with: this.#machine() })),
      ...this.#with('priorities', { do: this.#chance(0.85) ? 'enable-preemption' : 'disable-preemption' }),
      ...(this.#chance(0.2) ? [{ do: 'spread-load' } as const] : []),
      ...(this.#chance(0.5) ? this.#with('resources', { do: 'oversubscribe' }) : []),
      ...(this.#chance(0.2) ? this.#with('affinities', { do: 'compare-few' }) : []),
      ...this.#with('slow-commits', { do: 'slow-commits' }),
      ...this.#with('csi', ...this.#storage()),
      ...this.#jobs.map(([job, file]): Step => ({ do: 'run', job, with: file })),
    ];
    const rounds = this.#pick([2, 4, 4, 8, 12, 20]);
    for (let left = rounds; left > 0; left -= 1) {
      const seconds = this.#pick(WAITS);
      if (this.#chance(0.04)) steps.push({ do: 'settle' });
      else if (seconds > 0) steps.push({ do: 'wait', seconds });
      if (this.#chance(0.2))
        steps.push(...this.#with('failed-writes', { do: this.#pick(['fail-commit', 'lose-commit-reply']) }));
      const scene = this.#chance(rounds > 4 ? 0.25 : 0.7) ? this.#scene() : undefined;
      steps.push(
        ...(scene ??
          (this.features.includes('races') && this.#chance(0.3) ? this.#race() : undefined) ?? [
            (this.#chance(0.3) ? this.#later.shift() : undefined) ?? this.#step(),
          ]),
      );
    }
    return [
      ...steps,
      { do: 'wait', seconds: this.#pick([...WAITS, 100_000]) },
      ...this.#later.filter(() => this.#chance(0.8)),
      ...(this.#chance(0.75) ? [{ do: 'end-early' } as const] : []),
    ];
  }

  /** A step whose plan, commit or call to a plugin is still under way when the next one comes. */
  #race(): readonly Step[] {
    const [job, file] = this.#pick(this.#jobs);
    const cause = this.#pick<Step>([{ do: 'run', job, with: this.#edit(file) }, this.#step()]);
    const rivals = [this.#step(), this.#step()];
    if (this.features.includes('csi') && this.#chance(0.5)) return [cause, { do: 'await-call' }, ...rivals];
    return [
      { do: this.#pick(['delay-plan', 'delay-plan', 'delay-commit']) },
      cause,
      { do: 'wait', seconds: 0.1 },
      ...rivals,
    ];
  }

  #scene(): readonly Step[] | undefined {
    const [job, file] = this.#pick(this.#jobs);
    const [node, other] = [this.#pick(this.#nodes), this.#pick(this.#nodes)];
    const features = new Set<string>(this.features);
    const stage = { job, file, node, other, release: (this.#release += 2), pick: this.#pick.bind(this) };
    const scene = this.#pick(
      SCENES.filter(({ needs, suits }) => needs.every((each) => features.has(each)) && suits(file)),
    ) as Scene | undefined;
    if (scene !== undefined) this.#later.push({ do: 'reconnect', node }, { do: 'enable', node });
    return scene?.steps(stage);
  }

  get #volumes(): readonly string[] {
    return this.#sources.flatMap((source) => (source === 'own' ? [0, 1, 2, 3].map((at) => `own[${at}]`) : source));
  }

  #storage(): readonly Step[] {
    const plugin = this.#pick(['attaches', 'attaches', 'mounts']);
    const volumes = this.#volumes.filter(() => this.#chance(0.9));
    return [
      { do: 'run', job: PLUGIN, with: { type: 'system', plugin, memory: 10, priority: 100, maxParallel: 0 } },
      { do: 'storage-faults', seconds: this.#pick([0, 300, 3_000]) },
      ...volumes.map((volume): Step => ({ do: 'create-volume', volume, ...(this.#chance(0.15) && { rack: 'r1' }) })),
    ];
  }

  #storageStep(): Step {
    const volume = this.#pick(this.#volumes);
    return this.#pick<Step>([
      { do: 'create-volume', volume },
      { do: 'delete-volume', volume },
      { do: 'storage-faults', seconds: this.#pick([60, 1_500]) },
      this.#chance(0.5)
        ? { do: 'crash', job: PLUGIN, nth: this.#pick([0, 1, 2]) }
        : { do: 'run', job: PLUGIN, with: { release: this.#release } },
    ]);
  }

  #step(): Step {
    const [job, file] = this.#pick(this.#jobs);
    const node = this.#pick(this.#nodes);
    const nth = this.#pick([0, 0, 1, 2]);
    const update: Step = { do: 'run', job, with: this.#edit(file) };
    const fillDisk: Step = { do: 'configure', node, with: { hasDiskPressure: true } };
    const step = this.#pick<Step>([
      update,
      update,
      { do: this.#pick(['evaluate', 'resubmit']), job },
      ...this.#with('canaries', { do: file.twoGroups && this.#chance(0.4) ? 'promote-second-group' : 'promote', job }),
      ...this.#with('launches', { do: 'launch', job }),
      ...this.#with('scaling', {
        do: 'scale',
        job,
        count: this.#pick(isOnEveryNode(file) ? [0, 1] : [0, 1, 1, 2, 3, 5]),
      }),
      ...this.#with('stops', { do: this.#pick(['stop', 'stop', 'purge']), job }, { do: 'stop-allocation', job, nth }),
      ...this.#with('reverts', { do: 'revert', job, nth }, { do: this.#pick(['tag', 'resubmit']), job }),
      ...this.#with('deployment-commands', { do: this.#pick(['fail', 'fail', 'pause']), job }),
      ...this.#with(
        'drains',
        { do: 'drain', node, deadline: this.#pick([-1, 0, 60, 3_600]), keepsSystem: this.#chance(0.2) },
        { do: 'disable', node },
      ),
      ...this.#with('node-changes', { do: 'configure', node: this.#pick([node, node, 'n6']), with: this.#change() }),
      ...this.#with('restarts', { do: 'rotate-secret', job }),
      ...this.#with(
        'crashes',
        { do: 'crash', job, nth },
        this.#chance(0.8) ? { do: 'crash', job, nth } : { do: 'force-reschedule', job },
      ),
      ...this.#with(
        'lost-nodes',
        { do: 'disconnect', node },
        { do: this.#chance(0.8) ? 'disconnect' : 'purge-node', node },
      ),
      ...this.#with('new-leaders', { do: 'new-leader', seconds: this.#pick([0, 5, 120, 900]) }),
      ...this.#with('forced-gc', { do: 'gc' }),
      ...this.#with('lying-nodes', { do: 'lie', node }),
      ...this.#with('disk-pressure', fillDisk),
      ...this.#with('csi', this.#storageStep(), this.#storageStep()),
    ]);
    if (step === fillDisk) this.#later.push({ do: 'configure', node, with: { hasDiskPressure: false } });
    if (step.do === 'disconnect') this.#later.push({ do: 'reconnect', node });
    if (step.do === 'drain' || step.do === 'disable') this.#later.push({ do: 'enable', node });
    if (step.do === 'stop')
      this.#later.push(...this.#with('csi', { do: 'delete-volume', volume: this.#pick(this.#volumes) }));
    if (step.do === 'delete-volume') this.#later.push({ do: 'create-volume', volume: step.volume });
    if (step.do === 'stop' || step.do === 'purge') this.#later.push({ do: 'resubmit', job });
    if (step.do === 'crash') this.#later.push(...this.#with('scaling', { do: 'scale', job, count: 1 }));
    if (step.do === 'pause') this.#later.push({ do: 'resume', job });
    if (step === update && file.canary !== undefined) this.#later.push({ do: 'promote', job });
    return step;
  }

  #file(): JobFile {
    const others = (['batch', 'system', 'sysbatch'] as const).filter((type) => this.features.includes(type));
    const type = this.#pick<NonNullable<JobFile['type']>>(['service', 'service', ...others]);
    const count = this.#pick([1, 2, 2, 3, 4]);
    const counted: JobFile = {
      count,
      ...this.#maybe('distinct', { distinct: this.#pick(['hosts', 'hosts', 'racks', 'two-per-rack', 'job-hosts']) }),
      ...this.#maybe('spread', { spread: true, ...(this.#chance(0.5) && { percent: this.#pick([0, 25, 70, 100]) }) }),
      ...this.#maybe('spread', { spreadsLevels: true }, 0.2),
      ...this.#maybe('affinities', { affinity: this.#pick(AFFINITY_NAMES) }),
      ...this.#maybe('affinities', { aversion: this.#pick(AFFINITY_NAMES) }, 0.4),
      ...this.#maybe('races', { allAtOnce: true }, 0.2),
      ...this.#maybe('volumes', { volume: this.#pick(['sticky', 'single-writer']) }),
      ...this.#maybe('volumes', { volume: this.#pick(['writer', 'reader', 'static-writer', 'static-reader']) }, 0.25),
      ...this.#maybe('reschedule', { reschedule: this.#pick(['never', 'once', 'thrice', 'slowly']) }),
    };
    const deployed: JobFile = {
      maxParallel: this.#pick([0, 1, 1, 1, 2, 2]),
      ...this.#maybe('canaries', {
        canary: this.#pick(type === 'system' ? [30, 100] : [1, count]),
        autoPromote: this.#chance(0.4),
      }),
      ...this.#maybe('bad-releases', { progressDeadline: this.#pick([0, 400]) }, 0.3),
      ...this.#maybe('drains', { maxMigrating: this.#pick([0, 2]) }, 0.2),
      ...this.#maybe('auto-revert', { autoRevert: true }),
    };
    const finite: JobFile = {
      work: this.#pick([5, 100, 2_000]),
      ...this.#maybe('launches', { launch: this.#pick(['periodic', 'no-overlap', 'dispatch']) }),
    };
    return {
      type,
      ...(!isOnEveryNode({ type }) && counted),
      ...(isBatch({ type }) ? finite : deployed),
      ...this.#demands(),
      ...this.#maybe('ports', { port: this.#pick(['static', 'dynamic']) }),
      ...this.#maybe('equipment', { port: this.#pick(['bridge', 'private']) }, 0.3),
      ...this.#maybe('ports', { port: this.#pick(['shared', 'static-of-task', 'dynamic-of-task']) }, 0.25),
      ...this.#maybe('drains', { hasCheck: true }, 0.5),
      ...this.#maybe('disconnect', { shutdownDelay: 20 }, 0.3),
      ...this.#maybe('resources', this.#pick([{ sidecar: true }, { memoryMax: 1_000 }]), 0.4),
      ...this.#maybe('sticky-disks', { stickyDisk: true }),
      ...this.#maybe(
        'disconnect',
        {
          disconnect: this.#pick([
            'replace',
            'keep-original',
            'keep-replacement',
            'longest-running',
            'wait',
            isOnEveryNode({ type }) ? 'wait' : 'stop-on-client',
          ]),
        },
        0.9,
      ),
    };
  }

  #demands(chance?: number): JobFile {
    const requests = CSI_REQUEST_NAMES.filter((name) => this.#sources.includes(CSI_REQUESTS[name].Source));
    return {
      ...this.#maybe('csi', { csi: this.#pick(requests) }, chance),
      ...this.#maybe('groups', { twoGroups: this.#chance(0.7) }, chance),
      ...this.#maybe(
        'constraints',
        this.#chance(0.7) ? { rack: this.#pick(['r1', 'r2', '']) } : { datacenter: this.#pick(['dc1', '*2', '*']) },
        chance,
      ),
      ...this.#maybe(
        'operators',
        { constraint: this.#pick(CONDITION_NAMES), ...this.#pick([{}, { scope: 'job' }, { scope: 'task' }]) },
        chance,
      ),
      ...this.#maybe('pools', { pool: this.#pick(['default', 'other', 'all']) }, chance),
      ...this.#maybe('equipment', { driver: this.#pick(['exec', 'raw_exec']) }, chance),
      ...this.#maybe('resources', this.#pick([{ cpu: 300 }, { disk: 600 }, { cores: 1 }, { cores: 2 }]), chance),
      ...this.#maybe('priorities', { priority: this.#pick([20, 41, 50, 60, 80]) }, chance),
      ...this.#maybe('scarcity', { memory: this.#pick([200, 500, 900]) }, chance),
    };
  }

  #edit(file: JobFile): JobFile {
    const release = (this.#release += 1);
    const behavior = this.#pick(['works', 'works', 'crashes', 'unhealthy']);
    return {
      ...(this.#chance(0.75)
        ? { release, ...this.#maybe('bad-releases', { behavior }, 1) }
        : this.#pick([{ killTimeout: 5 + release }, { killTimeout: 5 + release }, { meta: release }])),
      ...(!isOnEveryNode(file) && this.#maybe('scaling', { count: this.#pick([1, 2, 4]) }, 0.3)),
      ...this.#demands(0.3),
      ...this.#maybe('policy-changes', this.#policies(file), 0.5),
    };
  }

  #policies(file: JobFile): JobFile {
    return this.#pick<JobFile>([
      { maxParallel: this.#pick([0, 1, 3]) },
      { canary: this.#pick([0, 1, 2]) },
      { disconnect: this.#pick(['replace', 'wait']) },
      isOnEveryNode(file) ? { port: 'static' } : { reschedule: this.#pick(['never', 'slowly']) },
    ]);
  }

  #machine(): Machine {
    return {
      datacenter: this.#pick(['dc1', 'dc2']),
      rack: this.#pick(['r1', 'r2']),
      ...this.#maybe('scarcity', { memory: this.#pick([600, 1_000, 1_500]) }, 1),
      ...this.#maybe('resources', this.#pick([{ cpu: 600 }, { disk: 1_200 }, { cores: 2 }, { maxAllocs: 2 }])),
      ...this.#maybe('resources', { reserved: this.#pick([1, 100]) }, 0.4),
      ...this.#maybe('ports', { dynamicPorts: 2 }, 0.3),
      ...this.#maybe('ports', { prefers: this.#pick(['ipv4', 'ipv6']) }, 0.4),
      ...this.#maybe('resources', { disablesCore: true }, 0.2),
      ...this.#maybe('pools', { pool: 'other' }, 0.4),
      ...this.#maybe(
        'equipment',
        { exec: this.#pick(['healthy', 'healthy', 'unhealthy', 'undetected']), hasNetworks: this.#chance(0.6) },
        0.9,
      ),
      ...(this.features.some((name) => ['operators', 'affinities', 'spread'].includes(name)) && {
        level: this.#pick([0, 2, 9, 9, 10]),
        nodeClass: this.#pick(['', 'large']),
      }),
      ...this.#maybe('volumes', { hasVolume: true }, 0.9),
      ...this.#maybe('volumes', { staticVolume: this.#pick(['read-only', 'writable']) }),
      ...this.#maybe('csi', { maxVolumes: this.#pick([1, 2]) }, 0.3),
      ...this.#maybe('late-reports', { lag: this.#pick([3, 40]) }),
    };
  }

  #change(): Machine {
    // Ports outside of a new range would stay in use.
    const { dynamicPorts: _range, prefers: _family, ...machine } = this.#machine();
    return this.#pick<Machine>([machine, { memory: this.#pick([600, 4_000]) }, { reservesPort: this.#chance(0.7) }]);
  }

  #with(feature: Feature, ...steps: readonly Step[]): readonly Step[] {
    return this.features.includes(feature) ? steps : [];
  }

  #maybe<const T>(feature: Feature, settings: T, chance = 0.7): T | undefined {
    return this.features.includes(feature) && this.#chance(chance) ? settings : undefined;
  }

  #chance(probability: number): boolean {
    return this.#random.next() < probability;
  }

  #pick<const T>(choices: readonly T[]): T {
    return choices[Math.floor(this.#random.next() * choices.length)] as T;
  }
}
