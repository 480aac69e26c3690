export const VOLUME = `name = "pgdata"
type = "host"
constraint {
  attribute = "\${node.unique.name}"
  value     = "store"
}
capability {
  access_mode     = "single-node-writer"
  attachment_mode = "file-system"
}
parameters {
  uid = "65534"
}`;

const group = (name: string, port: number): string => `
    network {
      port "main" { static = ${port} }
    }
    restart {
      attempts = 30
      delay    = "2s"
    }
    service {
      name     = "${name}"
      provider = "nomad"
      port     = "main"
      check {
        ${name === 'db' ? 'type = "tcp"' : 'type = "http"\npath = "/"'}
        interval = "2s"
        timeout  = "10s"
      }
    }
    update {
      min_healthy_time = "1s"
      auto_revert      = true
    }
    migrate {
      min_healthy_time = "1s"
    }
    reschedule {
      delay          = "5s"
      delay_function = "constant"
    }`;

const password = (job: string): string => `
      template {
        destination = "secrets/env"
        env         = true
        splay       = "0s"
        data        = "PGPASSWORD={{ with nomadVar \\"nomad/jobs/${job}\\" }}{{ .password }}{{ end }}"
      }`;

/** Like the usual images, it creates a database in an empty volume, so a wrong volume shows as missing rows. */
export const DATABASE_JOB = `job "db" {
  group "db" {${group('db', 5432)}
    volume "data" {
      type   = "host"
      source = "pgdata"
    }
    task "postgres" {
      driver = "exec"
      config {
        command = "/bin/sh"
        args    = ["-e", "/local/run"]
      }
      volume_mount {
        volume      = "data"
        destination = "/data"
      }${password('db')}
      template {
        destination = "local/run"
        data        = <<-EOT
          export PGDATA=/data/db PATH=$(ls -d /usr/lib/postgresql/*/bin | tail -1):/usr/bin:/bin
          if [ ! -e $PGDATA ]; then
            initdb --no-sync
            echo 'host all all all scram-sha-256' > $PGDATA/pg_hba.conf
            echo 'create table ledger (id int primary key)' | postgres --single postgres
          fi
          rm -f $PGDATA/postmaster.pid
          echo "alter user nobody password '$PGPASSWORD'" | postgres --single postgres
          exec postgres -h 0.0.0.0 -k /tmp
        EOT
      }
    }
  }
}`;

/** Finds the database by DNS. `GET /N` adds the row N, and returns the number of rows. */
export const APP_JOB = `job "app" {
  group "app" {${group('app', 8080)}
    affinity {
      attribute = "\${node.unique.name}"
      value     = "front"
      weight    = 100
    }
    task "server" {
      driver = "node"
      config {
        module = "local/server.cjs"
      }${password('app')}
      template {
        destination = "local/server.cjs"
        data        = <<-EOT
          const psql = '/usr/lib/postgresql/' + require('fs').readdirSync('/usr/lib/postgresql')[0] + '/bin/psql';
          require('http').createServer((request, response) => {
            const id = Number(request.url.slice(1)) || 1;
            const sql = 'insert into ledger values (' + id + ') on conflict do nothing; select count(*) from ledger';
            const args = ['-wqAt', '-h', 'db.service.nomad', '-c', sql, 'postgres'];
            require('child_process').execFile(psql, args, { timeout: 5000 }, (error, stdout, stderr) => {
              response.writeHead(error ? 503 : 200).end(stdout + stderr);
            });
          }).listen(process.env.PORT);
        EOT
      }
    }
  }
}`;
