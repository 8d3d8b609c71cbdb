# Sourced by .ci/run and .ci/long: installs what the tests use on Debian, and defines the steps of both scripts.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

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
not_installed=()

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
  not_installed+=("Cannot install $* from conda-forge, because $problem. The tests that need it are skipped, which fails this script.")
  echo "${not_installed[-1]}"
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

# Runs Maven. A failure does not stop the script; finish reports it.
run_tests() {
  print_maven "$@"
  mvn -B "$@" 2>&1 | tee -a "$work/log" || status=$?
}

# Prints the results of Surefire's reports; see reports.awk. The arguments are conditions of find that select the reports.
read_reports() {
  find . -path '*/target/surefire-reports/TEST-*.xml' "$@" -exec awk -f .ci/reports.awk .ci/expected-skips {} +
}

# Adds the selected reports to the results that finish prints. A failed test or an unexpected skip fails the script.
check_reports() {
  read_reports "$@" > "$work/new-results"
  cat "$work/new-results" >> "$work/results"
  if grep -q -E '^(failed|unexpected)' "$work/new-results"; then
    status=1
  fi
}

# Prints the test classes, the slowest first.
list_classes() {
  awk -F '\t' '$1 !~ /expected$/ { printf "%7.1f s  %-10s %4d tests  %s\n", $3, $1, $4, $2 }' "$work/results" | LC_ALL=C sort -rn
}

# Prints the skipped tests, the logs of the failed tests, its arguments and the test runner's summaries, and exits.
finish() {
  echo
  awk -F '\t' '$1 == "expected" { print "Skipped as expected: " $2 " " $3 ": " $4 }' "$work/results"
  sed -n '/^==== Log of the failed test/,/^==== End of the log/p' "$work/log" | cut -c 1-500 | sed -n 1,1000p
  sed -n -E '/^\[ERROR\] (Failures|Errors): *$/,/Tests run: /{/Tests run: /!p}' "$work/log" | cut -c 1-500
  awk -F '\t' '$1 == "unexpected" { print "[ERROR] Skipped, but not in .ci/expected-skips: " $2 " " $3 ": " $4 }' "$work/results"
  for line in "${not_installed[@]}" "$@"; do
    echo "$line"
  done
  grep -a -E '^\[(INFO|ERROR|WARNING)\] Tests run: [0-9]+, Failures: [0-9]+, Errors: [0-9]+, Skipped: [0-9]+$' "$work/log" || true
  exit "$status"
}
