#!/bin/sh
# Prints what a task observes, as lines of NAME=VALUE. It needs only BusyBox's programs.
may() {
  name=$1
  shift
  if ("$@") > /dev/null 2>&1; then echo "may $name=yes"; else echo "may $name=no"; fi
}
alloc=$NOMAD_ALLOC_DIR
env | grep -E '^(NOMAD_|HOME=|USER=|LOGNAME=|TMPDIR=|FROM_)' | sed 's/^/env /'
echo "user=$(id -u):$(id -g)"
echo "groups=$(id -G)"
echo "directory=$(pwd)"
echo "umask=$(umask)"
if [ $$ -le 2 ]; then echo "pid=$$"; else echo "pid=any"; fi
for entry in "alloc:$alloc" "data:$alloc/data" "logs:$alloc/logs" "alloc-tmp:$alloc/tmp" "local:$NOMAD_TASK_DIR" \
  "secrets:$NOMAD_SECRETS_DIR" "tmp:${TMPDIR:-/tmp}"; do
  may "list ${entry%%:*}" ls "${entry#*:}"
  may "write ${entry%%:*}" sh -c 'touch "$0" && rm "$0"' "${entry#*:}/probe-$NOMAD_ALLOC_ID"
done
for file in "$NOMAD_TASK_DIR/settings" "$NOMAD_SECRETS_DIR/password" "$NOMAD_SECRETS_DIR/nomad_token" "$alloc/logs/prepare.stdout.0"; do
  echo "mode ${file##*/}=$(stat -c %a "$file")"
  may "read ${file##*/}" cat "$file"
  may "change ${file##*/}" test -w "$file"
done
may "rename a neighbour's file" mv "$alloc/data/order" "$alloc/data/done"
for entry in "local:$NOMAD_TASK_DIR" "secrets:$NOMAD_SECRETS_DIR" "data:$alloc/data"; do
  may "execute in ${entry%%:*}" sh -c 'echo "#!/bin/sh" > "$0" && chmod +x "$0" && "$0"' "${entry#*:}/program"
done
for path in /proc /sys /dev/shm /dev/pts /dev/mqueue; do echo "mount $path=$(stat -f -c %T $path)"; done
may "find secrets in memory" grep "$NOMAD_SECRETS_DIR tmpfs" /proc/mounts
for path in null zero full random urandom tty ptmx fd stdin; do may "find /dev/$path" test -e /dev/$path; done
may "write /dev/stdout" test -w /proc/$$/fd/1
may "write /dev/shm" test -w /dev/shm
sed -nE 's/^Max (open files|core file size|stack size|locked memory) +([^ ]+).*/limit \1=\2/p' /proc/self/limits
echo "oom score=$(cat /proc/self/oom_score_adj)"
sed -nE 's/^(SigBlk|SigIgn|CapEff|NoNewPrivs):\s*/status \1=/p' /proc/self/status
