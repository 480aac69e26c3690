import type { CSIPlugin, CSIVolumeListStub, NodeListStub } from '@steppe/api';
import { shellWord } from '@steppe/command-line';
import { shorten } from '@steppe/values';
import { valueOf } from '../facts/fact.js';
import { namespacedSubject, nodeSubject, OTHER_NAMESPACES, type Subject } from '../subject.js';
import { given, operand, quoting, withRemedies, type Check, type Diagnosis, type Facts } from './check.js';

const PLUGIN_REMEDIES = {
  unhealthy:
    "Repair what the plugin reports; it is probed again by itself. `steppe alloc status -namespace='*' ALLOC_ID` shows its events.",
  missing:
    '`steppe job status -namespace=NAMESPACE JOB` shows why the job of the plugin is not running everywhere. Unless it is still starting, correct it and run it again.',
};

const VOLUME_REMEDIES = {
  'no-plugin':
    'Run the job of the node plugin, or repair it. If the volume is no longer needed, `steppe volume deregister -namespace=NAMESPACE VOLUME_ID` keeps its data.',
  'no-controller': 'Run the job of the controller plugin, or repair it. Mounted volumes stay mounted.',
  attaching:
    'Repair what the plugin reports; the leader retries by itself. If the secrets of the volume are wrong, submit its file again with the correct ones.',
  detaching:
    'Repair the cause: unmounting needs the agent and the node plugin on that node, and detaching the controller. Both steps are retried by themselves. If the node is gone for good, switch it off, and run `steppe volume detach -force -namespace=NAMESPACE VOLUME_ID NODE`.',
  deleting:
    'Unless the deletion is still running, finish it with `steppe volume delete -type=csi -namespace=NAMESPACE VOLUME_ID`, which deletes the data. If the storage still exists and you need it, deregister the volume and register it again.',
};

function judgePlugin(
  plugin: CSIPlugin,
  nodes: readonly NodeListStub[],
): readonly Diagnosis<keyof typeof PLUGIN_REMEDIES>[] {
  const services = [
    ['controller', plugin.Controllers, plugin.ControllersExpected - plugin.ControllersHealthy, plugin.ControllerJobs],
    ['node', plugin.Nodes, plugin.NodesExpected - plugin.NodesHealthy, plugin.NodeJobs],
  ] as const;
  const names = new Map(nodes.map((node) => [node.ID, nodeSubject(node).label]));
  return services.flatMap(([type, instances, shortfall, jobs]): Diagnosis<keyof typeof PLUGIN_REMEDIES>[] => {
    const subject: Subject = { kind: 'plugin', label: `${type} plugin ${shorten(plugin.ID)}`, id: plugin.ID };
    const unhealthy = Object.entries(instances ?? {})
      .filter(([, { Healthy }]) => !Healthy)
      .map(
        ([id, { AllocID, HealthDescription }]): Diagnosis<'unhealthy'> => ({
          kind: 'unhealthy',
          severity: 'warning',
          subject: { ...subject, label: `${subject.label} on ${names.get(id) ?? `node ${id.slice(0, 8)}`}` },
          ...quoting('It is unhealthy', HealthDescription),
          values: { ALLOC_ID: operand(AllocID) },
        }),
      );
    const missing = shortfall - unhealthy.length;
    if (missing <= 0) return unhealthy;
    const [job, ...others] = Object.values(jobs ?? {}).flatMap((byId) => Object.values(byId));
    const values = job && others.length === 0 ? { NAMESPACE: shellWord(job.Namespace), JOB: operand(job.ID) } : {};
    const cause = `${missing} of its expected instances ${missing === 1 ? 'is' : 'are'} missing`;
    return [...unhealthy, { kind: 'missing', severity: 'warning', subject, cause, values }];
  });
}

type VolumeProblem = Pick<Diagnosis<keyof typeof VOLUME_REMEDIES>, 'kind' | 'cause' | 'causeWithOutput'>;

function* problemsOf(volume: CSIVolumeListStub): Generator<VolumeProblem> {
  const plugin = `plugin ${shorten(volume.PluginID)}`;
  if (volume.NodesHealthy === 0)
    yield { kind: 'no-plugin', cause: `It cannot be mounted, because ${plugin} is healthy on no node` };
  if (volume.ControllerRequired && volume.ControllersHealthy === 0)
    yield { kind: 'no-controller', cause: `Its ${plugin} has no healthy controller` };
  if (volume.Deleting) yield { kind: 'deleting', cause: 'Its deletion has not finished, and jobs cannot use it' };
  for (const { NodeName, Status, Problem } of volume.Attachments ?? []) {
    if (Problem === '' || Status === 'attached') continue;
    const cause = `It is still ${Status} ${Status === 'attaching' ? 'to' : 'from'} node ${shorten(NodeName)}`;
    yield { kind: Status, ...quoting(cause, Problem) };
  }
}

/** A token needs no permission for plugins in a region without CSI volumes. */
const needsPlugins = ({ region }: Facts): boolean =>
  'value' in region.csiPlugins || valueOf(region.csiVolumes)?.length !== 0;

/** All findings are warnings: mounted volumes stay mounted, and the jobs that wait have findings of their own. */
export const CSI_CHECKS: readonly Check[] = [
  {
    ...withRemedies('csi.plugins', PLUGIN_REMEDIES, ({ region }) =>
      given(region.csiPlugins, (plugins) =>
        plugins.flatMap((plugin) => judgePlugin(plugin, valueOf(region.nodes) ?? [])),
      ),
    ),
    applies: needsPlugins,
  },
  withRemedies('csi.volumes', VOLUME_REMEDIES, ({ region }) =>
    given(region.csiVolumes, (volumes) => [
      ...volumes.flatMap((volume) =>
        Array.from(problemsOf(volume), (problem) => ({
          ...problem,
          severity: 'warning' as const,
          subject: namespacedSubject('volume', volume.Namespace, volume.ID),
          values: { NAMESPACE: shellWord(volume.Namespace), VOLUME_ID: operand(volume.ID) },
        })),
      ),
      // Whoever lists the jobs of a namespace lists its volumes too.
      ...given(region.seesAllJobs, () => [], OTHER_NAMESPACES),
    ]),
  ),
];
