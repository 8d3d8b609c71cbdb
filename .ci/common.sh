# Sourced by .ci/run and .ci/long: installs what the tests use on Debian, and defines the steps of both scripts.
source "$(dirname "${BASH_SOURCE[0]}")/checkout.sh"

missing=()

# Installs the Debian packages that were added to "missing".
install_missing() {
  if [ ${#missing[@]} -gt 0 ]; then
    apt-get update -q
    DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "${missing[@]}"
  fi
  missing=()
}

command -v javac > /dev/null || missing+=(openjdk-17-jdk-headless)
command -v mvn > /dev/null || missing+=(maven)
install_missing

work=$(mktemp -d)
trap 'kill $(jobs -p) 2> /dev/null || true; rm -rf "$work"' EXIT

# The earlier releases are built while the other programs are installed.
.ci/releases > "$work/releases" &
releases=$!

command -v openssl > /dev/null || missing+=(openssl)
# The tests of disk faults compile C programs and mount disk images.
command -v cc > /dev/null || missing+=(gcc libc6-dev)
command -v mkfs.ext4 > /dev/null || missing+=(e2fsprogs)
# These check the completion script, the unit file and the alert rules.
command -v zsh > /dev/null || missing+=(zsh)
command -v systemd-analyze > /dev/null || missing+=(systemd)
command -v promtool > /dev/null || missing+=(prometheus)
# The PostgreSQL tests start their own server.
compgen -G '/usr/lib/postgresql/*/bin/initdb' > /dev/null || missing+=(postgresql)
# The tests of the web pages use a real browser.
command -v chromium > /dev/null || missing+=(chromium)
command -v chromedriver > /dev/null || missing+=(chromium-driver)
# The network partition tests run nodes in network namespaces, and also need the permission to create them.
command -v ip > /dev/null || missing+=(iproute2)
command -v iptables > /dev/null || missing+=(iptables)
# The tests of the etcd service use etcd's clients, and compare the replies with those of a real etcd.
command -v etcdctl > /dev/null || missing+=(etcd-client)
command -v etcd > /dev/null || missing+=(etcd-server)
command -v patroni > /dev/null || missing+=(patroni)
/usr/bin/python3 -c 'import etcd3' 2> /dev/null || missing+=(python3-etcd3)
# The tests of the Redis service use ioredis and BullMQ from npm, and compare the replies with those of a real Redis.
command -v redis-server > /dev/null || missing+=(redis-server)
command -v npm > /dev/null || missing+=(npm)
install_missing

programs=~/.cache/uitto-programs
notes=()

# Installs packages of conda-forge into a folder below $programs. Arguments: the folder's name, then the packages.
conda_install() {
  local folder=$programs/$1 problem="micromamba is not on the PATH"
  shift
  if [ "$(cat "$folder/installed" 2> /dev/null)" = "$*" ]; then
    return
  elif command -v micromamba > /dev/null; then
    rm -rf "$folder"
    if micromamba create -y -q -p "$folder" --override-channels -c conda-forge "$@"; then
      echo "$*" > "$folder/installed"
      return
    fi
    problem="micromamba has failed"
  fi
  notes+=("Cannot install $* from conda-forge, because $problem. The tests that need it are skipped, which fails this script.")
  echo "${notes[-1]}"
}

# The backup tests start their own S3-compatible server.
conda_install seaweedfs seaweedfs

# The tests of the chart render it with Helm, which Debian does not package.
if ! command -v helm > /dev/null; then
  conda_install helm kubernetes-helm
  PATH=$PATH:$programs/helm/bin
fi

npm install --silent --prefix "$programs/npm" ioredis@6.2.0 bullmq@6.7.12
export NODE_PATH=$programs/npm/node_modules

status=0
released_jars=()
unfinished=()
deadline= # In seconds from the start of the script.
touch "$work/log" "$work/results"

# Waits for the earlier releases, and sets released_jars to the options that name them.
await_releases() {
  wait "$releases" || status=$?
  mapfile -t released_jars < "$work/releases"
}

# Prints a Maven command in a form that can be pasted into a shell.
print_maven() {
  echo "\$ NODE_PATH=${NODE_PATH@Q} mvn -B$(printf ' %q' "$@" | sed 's/\\,/,/g')"
}

# Runs Maven until $deadline, if that is set, and prints its output. Sets is_stopped.
run_maven() {
  local limit=0 code=0 maven
  : > "$work/output"
  touch -d "@$(($(date +%s) + ${deadline:-SECONDS + 999999} - SECONDS))" "$work/deadline"
  is_stopped=true
  [ -z "$deadline" ] || (((limit = deadline - SECONDS) > 0)) || return 0
  timeout -k 10 "$limit" mvn -B "$@" > "$work/output" 2>&1 &
  maven=$!
  tail -n +1 -f --pid="$maven" "$work/output"
  wait "$maven" || code=$?
  cat "$work/output" >> "$work/log"
  if ((limit > 0 && (code == 124 || code == 137))); then
    # The signal went to Maven's process group. The tests get 10 s to stop their nodes and delete their folders.
    for _ in {1..10}; do
      kill -0 -- "-$maven" 2> /dev/null || break
      sleep 1
    done
    kill -KILL -- "-$maven" 2> /dev/null || true
  else
    is_stopped=false
    ((code == 0)) || status=1
  fi
}

# Runs tests, and sets unfinished to the classes that the deadline has cut off. A failed test or an unexpected skip does not
# stop the script; finish reports it. Arguments: the classes, one on each line or none for all, then the arguments of Maven.
run_tests() {
  local classes=$1 includes=() class
  shift
  if [ -n "$classes" ]; then
    sed 's|\.|/|g; s|$|.java|' <<< "$classes" > "$work/includes"
    includes=(-Dsurefire.includesFile="$work/includes")
  fi
  print_maven "$@" ${classes:+"-Dtest=${classes//$'\n'/,}" -Dsurefire.failIfNoSpecifiedTests=false}
  touch "$work/started"
  run_maven "$@" "${includes[@]}"

  # Stopping the nodes of a test makes it fail, so later reports do not count.
  read_reports -newer "$work/started" ! -newer "$work/deadline" | tee -a "$work/results" > "$work/new-results"
  for class in $(awk -F '\t' '$1 ~ /^(failed|unexpected)$/ && !seen[$2]++ { print $2 }' "$work/new-results"); do
    status=1
    notes+=("[ERROR] To repeat $class:" "$(print_maven "$@" -Dtest="$class" -Dsurefire.failIfNoSpecifiedTests=false)")
  done
  unfinished=()
  if $is_stopped; then
    mapfile -t unfinished < <(grep -v -x -F -f <(cut -f 2 "$work/new-results") <<< "$classes")
  fi
}

# Prints the test classes, the slowest first.
list_classes() {
  awk -F '\t' '$1 !~ /expected$/ { printf "%7.1f s  %-10s %4d tests  %s\n", $3, $1, $4, $2 }' "$work/results" | LC_ALL=C sort -rn
}

# Prints the skipped tests, the logs of the failed tests, the test runner's summaries, the notes and its arguments, and exits.
finish() {
  echo
  awk -F '\t' '$1 == "expected" { print "Skipped as expected: " $2 " " $3 ": " $4 }' "$work/results"
  sed -n '/^==== Log of the failed test/,/^==== End of the log/p' "$work/log" | cut -c 1-500 | sed -n 1,1000p
  sed -n -E '/^\[ERROR\] (Failures|Errors): *$/,/Tests run: /{/Tests run: /!p}' "$work/log" | cut -c 1-500
  awk -F '\t' '$1 == "unexpected" { print "[ERROR] Skipped, but not in .ci/expected-skips: " $2 " " $3 ": " $4 }' "$work/results"
  grep -a -E '^\[(INFO|ERROR|WARNING)\] Tests run: [1-9][0-9]*, Failures: [0-9]+, Errors: [0-9]+, Skipped: [0-9]+$' "$work/log" || true
  printf '%s\n' "${notes[@]}" "$@"
  exit "$status"
}
