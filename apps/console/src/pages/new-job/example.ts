/** What the editor starts with. It runs on any node, because the driver `node` needs nothing installed. */
export const EXAMPLE = `# An example: a small web server. Plan shows what it would change.
job "hello" {
  group "web" {
    count          = 1
    shutdown_delay = "1s"

    network {
      port "http" {}
    }

    service {
      name     = "hello"
      port     = "http"
      provider = "nomad"

      check {
        type     = "http"
        path     = "/"
        interval = "5s"
        timeout  = "2s"
      }
    }

    task "server" {
      driver = "node"

      config {
        module = "local/server.mjs"
        run    = "function"
      }

      env {
        GREETING = "Hello from \${node.unique.name}"
      }

      template {
        destination = "local/server.mjs"
        data        = <<-EOF
          import { once } from 'node:events';
          import { createServer } from 'node:http';

          export default async function ({ env, signal }) {
            const server = createServer((_, reply) => reply.end(env.GREETING));
            server.listen(Number(env.NOMAD_PORT_http), env.NOMAD_IP_http);
            console.log('Listening on', env.NOMAD_ADDR_http);
            await once(signal, 'abort');
            server.close();
          }
        EOF
      }

      resources {
        cpu    = 100 # MHz
        memory = 128 # MB
      }
    }
  }
}
`;
