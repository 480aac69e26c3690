# Runs in the guest: an agent as PID 1 of a container with its own cgroup namespace. Prints one line for each check.
set +e
BOX=/sys/fs/cgroup/box D=$(mktemp -d)
chmod 755 $D; cd $D
check() { local name=$1; shift; if "$@"; then echo "ok $name"; else echo "FAIL $name"; fi; }
within() { local end=$((SECONDS + 600)); until "$@" >/dev/null 2>&1; do [ $SECONDS -lt $end ] || return 1; sleep 2; done; }
echo '+cpu +memory +cpuset' >/sys/fs/cgroup/cgroup.subtree_control; mkdir $BOX; echo 1200M >$BOX/memory.max
cat >a.hcl <<X
data_dir = "$D/data"
server { heartbeat_grace = "5m" default_scheduler_config { memory_oversubscription_enabled = true } }
client { cpu_total_compute = 4000 options { "driver.denylist" = "docker,podman" } }
X
# "+cpu" is what an earlier release left behind; the sleep is another process of the container.
cat >inside.sh <<X
umount /sys/fs/cgroup; mount -t cgroup2 none /sys/fs/cgroup; busybox ip link set lo up
echo +cpu >/sys/fs/cgroup/cgroup.subtree_control; sleep 9999 &
exec steppe agent -dev -config=a.hcl
X
unshare -p -f -n -m --mount-proc --kill-child sh -c "echo 0 >$BOX/cgroup.procs; exec unshare -C sh inside.sh" >log 2>&1 & OUTER=$!
api() { local path=$1; shift; nsenter -t $OUTER -n curl -sf "http://127.0.0.1:4646/v1/$path" "$@"; }
job() { # NAME DRIVER RESOURCES SCRIPT
  printf '{"Job": {"ID": "%s", "Type": "batch", "TaskGroups": [{"Name": "g", "EphemeralDisk": {"SizeMB": 101}, "RestartPolicy": {"Attempts": 0, "Mode": "fail"},
    "ReschedulePolicy": {"Attempts": 0, "Unlimited": false}, "Tasks": [{"Name": "%s", "Driver": "%s", "Resources": {"CPU": 10, %s},
    "Config": {"command": "/bin/sh", "args": ["-c", "%s"]}}]}]}}' $1 $1 $2 "$3" "$4" | api jobs -X PUT -d @- >/dev/null; }
has() { api $1 | grep -q "$2"; }
is() { [ "$(cat $1)" = "$2" ]; }
no_tasks() { [ -z "$(find $BOX -name '*.scope')" ]; }
check 'node is ready' within has nodes '"Status":"ready"'
check 'processes are moved' is $BOX/cgroup.procs ''
check 'their cgroup shows the limit' is $BOX/init/memory.max $((1200 << 20))
job hog exec '"MemoryMB": 20' 'tail /dev/zero; exit $?'
job low exec '"MemoryMB": 32, "MemoryMaxMB": 64' 'exec sleep 9999'
job nest raw_exec '"MemoryMB": 16, "MemoryMaxMB": 64' 'c=/sys/fs/cgroup$(cut -d: -f3 /proc/self/cgroup)/a/b; mkdir -p $c; echo 0 >$c/cgroup.procs; setsid sleep 9999 & exec sleep 9999'
check 'exec task is OOM-killed' within has job/hog/allocations 'OOM Killed'
check 'task has made cgroups' within sh -c "grep -q . $BOX/nomad.slice/share.slice/*.nest.scope/a/b/cgroup.procs"
check 'memory.low is summed up' within is $BOX/nomad.slice/memory.low $((48 << 20))
api job/low -X DELETE >/dev/null; api job/nest -X DELETE >/dev/null
check 'nested cgroups are removed' within no_tasks
check 'memory.low is released' within is $BOX/nomad.slice/memory.low 0
echo 1 >$BOX/cgroup.kill; wait $OUTER 2>/dev/null || true
