import type { ApiClient } from '@steppe/api';
import {
  criticalFirst,
  FAILURE_PATHS,
  alertJson,
  notifiedAlerts,
  hostOf,
  NOT_ENABLED,
  NOTIFICATIONS,
  readVariable,
  readWatcher,
  WATCHER_TASK,
} from '@steppe/operations/alerts/internal';
import { oneLine } from '@steppe/values/internal';
import { displayId, orNone } from '../format/cells.js';
import { formatKeyValues, formatTable } from '../format/columns.js';
import { formatTime } from '../format/time.js';
import { CLIENT_FLAGS, defineCommand } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { createNotificationsClient } from './notifications-client.js';

type Failure = Readonly<Record<string, string | undefined>> | null;

export const notificationsStatus = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '',
  help: 'Shows the settings of the notifications, whether their watcher runs, the findings that it has reported and that still hold, and the last failure of a delivery. Of each address, it shows only the host.',
  run: async ({ flags, io }) => {
    const client = createNotificationsClient({ flags, io });
    const { settings, running, alertState } = await readWatcher(client);
    if (settings === undefined) {
      io.writeOut(formatted(flags, { Enabled: false }) ?? `${NOT_ENABLED}\n`);
      return 0;
    }
    const [watcher, standby] = running.filter((each) => each.TaskStates?.[WATCHER_TASK]?.State === 'running');
    const findings = criticalFirst(notifiedAlerts(alertState));
    const status = {
      Enabled: true,
      WebhookHost: hostOf(settings.webhook),
      Format: settings.format,
      PingHost: hostOf(settings.ping),
      Skip: settings.skip,
      OnlyNodeID: settings.node,
      Running: watcher !== undefined,
      Node: watcher?.NodeName ?? '',
      StandbyNode: standby?.NodeName ?? '',
      Findings: findings.map(alertJson),
      MessageFailure: await readFailure(client, FAILURE_PATHS.send),
      PingFailure: await readFailure(client, FAILURE_PATHS.ping),
    };
    const stopped = `does not run; see \`steppe job status -namespace=${NOTIFICATIONS} ${NOTIFICATIONS}\``;
    const summary = formatKeyValues([
      ['Webhook', status.WebhookHost],
      ['Format', status.Format],
      ['Ping', orNone(status.PingHost)],
      ['Skipped Checks', orNone(settings.skip.join(', '))],
      ['Only Node', orNone(displayId(settings.node, false))],
      [
        'Watcher',
        watcher ? `runs on ${status.Node}${standby ? `, with a standby on ${status.StandbyNode}` : ''}` : stopped,
      ],
      ['Last Failed Message', failureText(status.MessageFailure)],
      ['Last Failed Ping', failureText(status.PingFailure)],
    ]);
    const rows = findings.map(({ severity, check, subject }) => [severity, check, subject]);
    const table = formatTable(['Severity', 'Check', 'Subject'], rows) || 'No alert is open';
    io.writeOut(formatted(flags, status) ?? `${summary}\n\n${table}\n`);
    return 0;
  },
});

const readFailure = async (client: ApiClient, path: string): Promise<Failure> =>
  (await readVariable(client, path))?.Items ?? null;

function failureText(failure: Failure): string {
  if (failure === null) return orNone('');
  const { FailedAt, Error: cause = '', RecoveredAt } = failure;
  const since = RecoveredAt === undefined ? 'no success since' : `worked again at ${formatTime(RecoveredAt)}`;
  return `${formatTime(FailedAt)}, ${oneLine(cause)} (${since})`;
}
