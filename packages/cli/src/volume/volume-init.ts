import type { FlagTable } from '@steppe/values';
import { defineCommand } from '../shared/command.js';
import { writeExample } from '../shared/example-file.js';
import { volumeType } from './volume-lookup.js';

const HOST_HCL = `name      = "database"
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

const HOST_JSON = `{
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

const CSI_HCL = `id        = "database" # the source of a job's volume block
name      = "database" # must be unique in the storage system
type      = "csi"
plugin_id = "storage" # see "steppe plugin status"

# For "steppe volume create". Add snapshot_id or clone_id to start with data.
capacity_min = "10GiB"

# For "steppe volume register": the storage system's ID of an existing volume.
# external_id = "vol-1234"

capability {
  access_mode     = "single-node-writer"
  attachment_mode = "file-system"
}

# mount_options {
#   fs_type     = "ext4"
#   mount_flags = ["noatime"]
# }

# The plugin defines the keys of these blocks.
# parameters {}
# secrets {}
# context {}
`;

const CSI_JSON = `{
  "id": "database",
  "name": "database",
  "type": "csi",
  "plugin_id": "storage",
  "capacity_min": "10GiB",
  "capability": [
    {
      "access_mode": "single-node-writer",
      "attachment_mode": "file-system"
    }
  ]
}
`;

const EXAMPLES = { host: { hcl: HOST_HCL, json: HOST_JSON }, csi: { hcl: CSI_HCL, json: CSI_JSON } };

const FLAGS = {
  json: { kind: 'bool', usage: 'write JSON' },
  type: { kind: 'string', oneOf: ['host', 'csi'], usage: 'type of the volume: host or csi; default host' },
} as const satisfies FlagTable;

export const volumeInit = defineCommand({
  flags: FLAGS,
  takes: '[<file>]',
  help: 'Writes an example volume specification to a new file, by default volume.hcl.',
  run: ({ flags: { json = false, type }, args, io }) => {
    const format = json ? 'json' : 'hcl';
    const [file = `volume.${format}`] = args;
    writeExample(file, EXAMPLES[volumeType(type) ?? 'host'][format]);
    io.writeOut(`Example volume specification written to ${file}\n`);
    return Promise.resolve(0);
  },
});
