# Sourced by .ci/run and .ci/long: installs what the tests use on Debian, and defines the steps of both scripts.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

missing=()
command -v javac > /dev/null || missing+=(openjdk-17-jdk-headless)
command -v mvn > /dev/null || missing+=(maven)
command -v openssl > /dev/null || missing+=(openssl)
# The tests of the log on PostgreSQL start a server of their own; without its programs they are skipped.
compgen -G '/usr/lib/postgresql/*/bin/initdb' > /dev/null || missing+=(postgresql)
# The tests of the pages drive a real browser; without it they are skipped.
command -v chromium > /dev/null || missing+=(chromium)
command -v chromedriver > /dev/null || missing+=(chromium-driver)
# The tests of cut links put nodes into network namespaces; without the tools, or the right to use them, they are skipped.
command -v ip > /dev/null || missing+=(iproute2)
command -v iptables > /dev/null || missing+=(iptables)
# The tests of the sample that speaks etcd's API ask both it and a real etcd; without these they are skipped.
command -v etcdctl > /dev/null || missing+=(etcd-client)
command -v etcd > /dev/null || missing+=(etcd-server)
command -v patroni > /dev/null || missing+=(patroni)
/usr/bin/python3 -c 'import etcd3' 2> /dev/null || missing+=(python3-etcd3)
# Those of the sample for Redis' clients have one from npm; without it they are skipped.
command -v npm > /dev/null || missing+=(npm)
if [ ${#missing[@]} -gt 0 ]; then
  apt-get update -q
  DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "${missing[@]}"
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

npm install --silent --prefix "$work/npm" ioredis@6.2.0
export NODE_PATH=$work/npm/node_modules

status=0
released_jars=()

# Builds a released commit for the compatibility tests, which are skipped without it. Arguments: commit, system property.
build_release() {
  local folder=$work/$1
  mkdir "$folder"
  if ! git archive "$1" | tar -x -C "$folder"; then
    echo "Commit $1 is not in this clone: git fetch --unshallow gets it."
    return
  fi
  sed -i '/-Xplugin:ErrorProne/d' "$folder/pom.xml" # The release has passed these checks.
  MAVEN_OPTS='-XX:+UseSerialGC -XX:TieredStopAtLevel=1' mvn -B -q -f "$folder/pom.xml" package \
    -Dmaven.test.skip -Dmaven.javadoc.skip -Dmaven.source.skip -Dspotless.check.skip ||
    echo "Commit $1 can't be built."
  released_jars+=("-D$2=$folder/samples/target/uitto-samples.jar")
}

# Runs Maven. A failure does not stop the script; finish reports it.
run_tests() {
  mvn -B "$@" 2>&1 | tee -a "$work/log" || status=$?
}

# Repeats the test runner's summaries, one line for each module and set of tests, and exits.
finish() {
  echo
  grep -a -E '^\[(INFO|ERROR|WARNING)\] Tests run: [0-9]+, Failures: [0-9]+, Errors: [0-9]+, Skipped: [0-9]+$' "$work/log" || true
  exit "$status"
}
