import type { FlagTable } from '@steppe/values';
import { defineCommand, UsageError } from '../shared/command.js';
import { writeExample } from '../shared/example-file.js';

const HCL = `name      = "database"
type      = "host"
plugin_id = "mkdir" # creates a directory on the node

# The node is chosen by its pool and these constraints, unless node_id names one.
# node_pool = "default"
# constraint {
#   attribute = "\${attr.kernel.name}"
#   value     = "linux"
# }

capability {
  access_mode     = "single-node-writer"
  attachment_mode = "file-system"
}
`;

const JSON_TEXT = `{
  "Name": "database",
  "PluginID": "mkdir",
  "RequestedCapabilities": [
    {
      "AccessMode": "single-node-writer",
      "AttachmentMode": "file-system"
    }
  ]
}
`;

const FLAGS = {
  json: { kind: 'bool', usage: 'write JSON' },
  type: { kind: 'string', usage: 'type of the volume; only "host" is supported' },
} as const satisfies FlagTable;

export const volumeInit = defineCommand({
  flags: FLAGS,
  takes: '[<file>]',
  help: 'Writes an example volume specification to a new file, by default volume.hcl.',
  run: ({ flags: { json = false, type = 'host' }, args, io }) => {
    if (type !== 'host') throw new UsageError(`Volumes of the type "${type}" are not supported`);
    const [file = json ? 'volume.json' : 'volume.hcl'] = args;
    writeExample(file, json ? JSON_TEXT : HCL);
    io.writeOut(`Example volume specification written to ${file}\n`);
    return Promise.resolve(0);
  },
});
