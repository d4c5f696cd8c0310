#!/usr/bin/env bash
# Namespaces and cgroups in which container engines can run without changing the machine. The network has no route out.
# Needs root and cgroup v1.
#
#   enclosure.sh open FOLDER               prints "open", and ends everything inside once its standard input closes
#   enclosure.sh enter FOLDER COMMAND...   runs a command inside
set -euo pipefail
folder=$2

join_cgroups() {
  local cgroup
  while read -r cgroup; do echo "$BASHPID" >"$cgroup/cgroup.procs"; done <"$folder/cgroups"
}

create_cgroups() {
  local controllers path parent cgroup
  while IFS=: read -r _ controllers path; do
    parent=/sys/fs/cgroup/${controllers#name=}
    [[ -n $controllers ]] || parent+=unified
    [[ -d $parent ]] || continue
    cgroup=$parent$path/mendlog-$$
    mkdir "$cgroup"
    echo "$cgroup" >>"$folder/cgroups"
    # A new cpuset accepts no process until it has these.
    if [[ $controllers == cpuset ]]; then cp "$parent$path"/cpuset.{cpus,mems} "$cgroup"; fi
  done </proc/self/cgroup
}

# The cgroups are all that outlives the namespaces. They are busy until their last process has been reaped.
remove_cgroups() {
  local cgroup
  while read -r cgroup; do
    for _ in {1..100}; do
      if find "$cgroup" -depth -type d -delete 2>/dev/null; then break; fi
      sleep 0.1
    done
    [[ ! -d $cgroup ]] || echo "cannot remove $cgroup" >&2
  done <"$folder/cgroups"
}

# The engines see only the new cgroups.
mount_cgroups() {
  local controllers name
  mount --types sysfs sysfs /sys
  mount --types tmpfs tmpfs /sys/fs/cgroup
  while IFS=: read -r _ controllers _; do
    [[ -n $controllers ]] || continue
    mkdir "/sys/fs/cgroup/${controllers#name=}"
    mount --types cgroup --options "${controllers/#name=/none,name=}" cgroup "/sys/fs/cgroup/${controllers#name=}"
    if [[ $controllers == *,* ]]; then for name in ${controllers//,/ }; do ln -s "$controllers" "/sys/fs/cgroup/$name"; done; fi
  done </proc/self/cgroup
}

# The engines keep files in these directories, whatever their options say.
protect_files() {
  local directory layer
  mount --types tmpfs tmpfs /run
  for directory in /etc /opt /var/lib /var/log /usr/libexec; do
    layer=$folder/layers$directory
    mkdir -p "$layer"/{upper,work}
    mount --types overlay --options "lowerdir=$directory,upperdir=$layer/upper,workdir=$layer/work" overlay "$directory"
  done
  rm -f /etc/resolv.conf
  printf 'nameserver 127.0.0.1\nsearch cluster.local\n' >/etc/resolv.conf
}

# These settings belong to the whole machine. The kubelet would change six, unless it reads the values that it wants.
protect_settings() {
  local directory setting
  for directory in /proc/sys/{kernel,vm,fs}; do mount --bind --read-only "$directory" "$directory"; done
  for setting in vm/{overcommit_memory=1,panic_on_oom=0} kernel/{panic=10,panic_on_oops=1,keys/root_max{keys=1000000,bytes=25000000}}; do
    echo "${setting#*=}" >"/run/${setting##*/}"
    mount --bind "/run/${setting##*/}" "/proc/sys/${setting%=*}"
  done
}

case $1 in
  open)
    [[ -d /sys/fs/cgroup/memory ]] || { echo 'the container engines are tested only with cgroup v1' >&2 && exit 1; }
    : >"$folder/cgroups"
    trap remove_cgroups EXIT
    create_cgroups
    (
      join_cgroups
      echo "$BASHPID" >"$folder/pid"
      exec unshare --net --mount --pid --ipc --uts --cgroup --fork --kill-child --mount-proc tini-static -- bash "$0" inside "$folder"
    )
    ;;
  inside)
    hostname machine
    ip link set lo up
    mount_cgroups
    protect_files
    protect_settings
    mount --make-rshared /
    echo open
    cat >/dev/null
    ;;
  enter)
    pid=$(<"$folder/pid")
    first=$(<"/proc/$pid/task/$pid/children")
    join_cgroups
    exec nsenter --target "${first% }" --net --mount --pid --ipc --uts --cgroup --wdns="$PWD" "${@:3}"
    ;;
esac
