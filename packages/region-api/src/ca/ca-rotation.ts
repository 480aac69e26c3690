import { parseServerMember, type Membership } from '@steppe/gossip';
import { FairSemaphore } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { RotationStep } from './contract.js';
import { caError } from './errors.js';
import type { CaReport, CaStatus, Rotation, ServerCa } from './server-ca.js';
import { compareStages, STAGES, type Stage } from './stages.js';

export interface RotatingServer {
  readonly name: string;
  report(): Promise<CaReport>;
  apply(rotation: Rotation): Promise<unknown>;
  /** See {@link CaRotation.share}. */
  share(): Promise<unknown>;
}

interface CaRotationDeps {
  readonly name: string;
  readonly region: string;
  readonly own: Pick<ServerCa, 'report' | 'apply' | 'readRotation' | 'createRotation'>;
  /** The other alive servers of the region. */
  readonly peers: () => readonly RotatingServer[];
  readonly membership: Pick<Membership, 'members'>;
}

type Surveyed = CaStatus & { readonly server: RotatingServer };

interface Survey {
  /** The server at the latest stage comes first. */
  readonly servers: readonly Surveyed[];
  readonly absent: readonly string[];
  readonly regions: readonly string[];
  readonly replaces: string;
  readonly stage: Stage;
}

/**
 * Moves the servers of a region through a rotation of their CA. The progress is in their files, so any leader can
 * continue it, and restoring a snapshot does not set it back.
 */
export class CaRotation {
  readonly #deps: CaRotationDeps;
  readonly #self: RotatingServer;
  readonly #steps = new FairSemaphore([1]);

  constructor(deps: CaRotationDeps) {
    const { name, own } = deps;
    this.#deps = deps;
    this.#self = {
      name,
      report: () => own.report(),
      apply: (rotation) => own.apply(rotation),
      share: () => this.share(),
    };
  }

  /** A running server cannot be left out: it would give clients the old CA back. @throws the errors of `CA_ERRORS` */
  async survey(): Promise<Survey> {
    const { peers, membership, region } = this.#deps;
    const reports = await Promise.all(
      [this.#self, ...peers()].map(async (server) => ({ ...(await askReport(server)), server })),
    );
    refuseIfAny(reports.flatMap((each) => ('problem' in each ? `server ${each.server.name}: ${each.problem}` : [])));
    const servers = reports.flatMap((each): Surveyed[] => ('pin' in each ? [each] : [])).toSorted(byProgress);
    const [first] = servers;
    const replaces = first?.rotation?.replaces ?? first?.pin ?? '';
    const strays = servers.filter(({ pin }) => pin !== replaces && pin !== first?.rotation?.pin);
    refuseIfAny(
      strays.map(({ server }) => `${server.name} and ${first?.server.name} have different keys in tls.ca_key_file`),
    );
    const members = membership
      .members()
      .flatMap((member) => (member.status === 'left' ? [] : (parseServerMember(member) ?? [])));
    return {
      servers,
      absent: members
        .filter((each) => each.region === region && each.member.status === 'failed')
        .map(({ member }) => member.name),
      regions: [...new Set(members.map((each) => each.region))].filter((other) => other !== region),
      replaces,
      stage: first?.rotation?.stage ?? 'done',
    };
  }

  /**
   * @param signal - ends only the wait for earlier steps, so that the servers stay at the same stage
   * @returns the stage that all alive servers have completed @throws the errors of `CA_ERRORS`
   */
  advance(step: RotationStep, signal?: AbortSignal): Promise<Stage> {
    const work = async (): Promise<Stage> => {
      const survey = await this.survey();
      if (survey.replaces !== step.replaces) return 'done';
      if (!step.force) {
        refuseIfAny([
          ...survey.absent.map((name) => `server ${name} has failed`),
          ...survey.regions.map((name) => `region ${name} may depend on it`),
        ]);
      }
      const rotation = await this.#prepareStage(survey, step);
      await applyOn([this.#self], rotation);
      await applyOn(
        survey.servers.map(({ server }) => server).filter((server) => server !== this.#self),
        rotation,
      );
      return rotation.stage;
    };
    return this.#steps.run([], work, signal);
  }

  /** Sends this server's rotation to the other members. No call returns the key, as the old CA may have leaked. */
  async share(): Promise<void> {
    const rotation = await this.#deps.own.readRotation();
    if (rotation !== undefined) await applyOn(this.#deps.peers(), rotation);
  }

  async #prepareStage({ servers, stage }: Survey, step: RotationStep): Promise<Rotation> {
    const { own, name } = this.#deps;
    const [first] = servers;
    if (first?.rotation === undefined) return own.createRotation(step.days);
    // A server that is behind may have renewed clients meanwhile, so the stage is repeated.
    const isEven = servers.every((each) => byProgress(each, first) === 0);
    if (!isEven) await first.server.share().catch(failAt(first.server));
    const rotation = await own.readRotation();
    if (rotation === undefined) throw caError('CA_ROTATION_FAILED', name, 'it has not received the new CA');
    const next = STAGES[STAGES.indexOf(stage) + 1] ?? stage;
    return isEven && compareStages(step.stage, stage) > 0 ? { ...rotation, stage: next } : rotation;
  }
}

function byProgress({ rotation: a }: CaStatus, { rotation: b }: CaStatus): number {
  if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined);
  return compareStages(b.stage, a.stage) || a.pin.localeCompare(b.pin);
}

const failAt =
  ({ name }: RotatingServer) =>
  (error: unknown): never => {
    throw caError('CA_ROTATION_FAILED', name, errorMessage(error));
  };

const askReport = (server: RotatingServer): Promise<CaReport> => server.report().catch(failAt(server));

async function applyOn(servers: readonly RotatingServer[], rotation: Rotation): Promise<void> {
  for (const server of servers) await server.apply(rotation).catch(failAt(server));
}

function refuseIfAny(problems: readonly string[]): void {
  if (problems.length > 0) throw caError('CA_ROTATION_REFUSED', problems.join('; '));
}
