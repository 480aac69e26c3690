import { describeRelease } from '@steppe/api/internal';
import { formatTable } from '../format/columns.js';
import { formatTime } from '../format/time.js';
import { defineCommand } from '../shared/command.js';
import { COMMON_FLAGS, findApp } from './find-app.js';

export const appReleases = defineCommand({
  flags: { ...COMMON_FLAGS, json: { kind: 'bool', usage: 'print JSON' } },
  takes: '',
  help: 'Lists the releases of an app, newest first. Their numbers are versions of its job, which `steppe app revert` takes.',
  run: async ({ flags, io }) => {
    const { Releases, Serving, Stopped } = (await findApp(flags, io)).app.record;
    const releases = Releases.map((release) => ({
      ...release,
      Spec: undefined,
      Builder: undefined,
      Serving: !Stopped && release.Version === Serving,
    }));
    const rows = Releases.map((each) => [
      `${each.Version}`,
      formatTime(each.Time),
      describeRelease(each, Releases),
      `${each.Outcome}${!Stopped && each.Version === Serving ? ', serving' : ''}`,
      each.Revertible ? 'yes' : 'no',
      each.Commit.replace(/^([\da-f]{8})[\da-f]+/, '$1') || '-',
      each.Author || '-',
    ]);
    const head = ['Version', 'Time', 'Kind', 'Outcome', 'Revertible', 'Commit', 'Author'];
    io.writeOut(`${flags.json === true ? JSON.stringify(releases, null, 4) : formatTable(head, rows)}\n`);
    return 0;
  },
});
