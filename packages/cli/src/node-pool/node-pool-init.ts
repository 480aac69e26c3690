import { exampleCommand } from '../shared/example-file.js';

const HCL = `# Jobs choose a pool with node_pool, and agents with client.node_pool.
node_pool "example" {
  description = "An example"

  meta {
    environment = "production"
  }

  # Differences from the scheduler configuration of the region.
  # scheduler_config {
  #   scheduler_algorithm             = "spread"
  #   memory_oversubscription_enabled = true
  # }
}
`;

const JSON_TEXT = `{
  "Name": "example",
  "Description": "An example",
  "Meta": {
    "environment": "production"
  }
}
`;

export const nodePoolInit = exampleCommand({
  what: 'node pool',
  name: 'pool.nomad',
  texts: { hcl: HCL, json: JSON_TEXT },
});
