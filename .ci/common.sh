# Sourced by the scripts that run tests: installs what these use, and defines their steps.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
source .ci/install.sh

work=$(mktemp -d)
trap 'kill $(jobs -p) 2> /dev/null || true; rm -rf "$work"' EXIT
touch "$work/log" "$work/results"

status=0
notes=()
limit=${UITTO_STEP_LIMIT:-40m} # For one run of Maven, in the form of timeout(1); 0 for none.

install_build_tools
install_programs

# Makes the script fail at its end, with this reason.
fail() {
  status=1
  notes+=("[ERROR] $1")
}

# Runs Maven, and prints its output. The timeout also passes a signal on to all processes of the tests.
run_maven() {
  local maven code=0
  : > "$work/output"
  timeout -k 10 "$limit" mvn -B "$@" > "$work/output" 2>&1 &
  maven=$!
  tail -n +1 -f -s 0.1 --pid="$maven" "$work/output" &
  wait "$maven" || code=$?
  wait $!
  cat "$work/output" >> "$work/log"
  case $code in
    0) ;;
    124 | 137) fail "The time limit of $limit has stopped: mvn $*" ;;
    *) fail "Maven has failed; see the output of: mvn $*" ;;
  esac
}

# Prints the results of a step's reports; see reports.awk. Further arguments are conditions of find.
read_reports() {
  find . -path "*/target/surefire-reports/TEST-*-$1.xml" "${@:2}" -exec awk -f .ci/reports.awk .ci/expected-skips {} +
}

# Runs tests. A failed test, an unexpected skip or an empty run does not stop the script; finish reports it.
# Arguments: the name of the step, which its reports get as a suffix, then the arguments of Maven.
run_tests() {
  local step=$1 started=$SECONDS class
  shift
  touch "$work/started"
  run_maven "$@" -Dsurefire.reportNameSuffix="$step" -Dsurefire.printSummary
  read_reports "$step" -newer "$work/started" | tee -a "$work/results" > "$work/new-results"
  for class in $(awk -F '\t' '$1 ~ /^(failed|unexpected)$/ && !seen[$2]++ { print $2 }' "$work/new-results"); do
    fail "To repeat $class: NODE_PATH=${NODE_PATH@Q} mvn$(printf ' %q' "$@" -Dtest="$class" | sed 's/\\,/,/g') -Dsurefire.failIfNoSpecifiedTests=false"
  done
  [ -s "$work/new-results" ] || [ -n "${may_be_empty:-}" ] || fail "Maven has reported no test for: mvn $*"
  notes+=("The step $step took $((SECONDS - started)) s.")
}

# Arguments: the name of the step, and the scenarios with commas between them, or "all".
run_mutants() {
  # The simulations that detect many of the bugs are in a module above that of the test.
  run_maven test-compile
  run_tests "$1" test -pl runtime -am -Dsurefire.includes=MutationGateTest.java \
    -Duitto.test.unlimited=true -Dtests.logs= -Duitto.mutations="$2"
}

# Checks the format, and runs Error Prone, NullAway and Javadoc, in a copy, so that tests can run beside it.
analyze() {
  mkdir "$work/lint"
  tar -c --exclude=target --exclude=./.git --exclude=./data . | tar -x -C "$work/lint"
  (cd "$work/lint" && exec timeout -k 10 "$limit" mvn -B -T1 verify -Plint,release -DskipTests -Dshade.skip) > "$work/lint.log" 2>&1 &
  analysis=$!
}

# Waits for analyze. Returns whether it has passed.
await_analysis() {
  local code=0
  wait "$analysis" || code=$?
  sed "s|$work/lint/||g" "$work/lint.log"
  ((code == 0)) || fail "Static analysis has failed. To repeat it: mvn clean verify -Plint,release -DskipTests"
  return "$code"
}

# Prints the slowest classes, the skipped and the failed tests, the notes and the test runner's summaries, and exits.
finish() {
  printf '\nThe slowest test classes:\n'
  awk -F '\t' '$1 !~ /expected$/ { printf "%7.1f s  %-10s %4d tests  %s\n", $3, $1, $4, $2 }' "$work/results" | LC_ALL=C sort -rn | sed -n 1,30p
  awk -F '\t' '$1 == "expected" { print "Skipped as expected: " $2 " " $3 ": " $4 }' "$work/results"
  sed -n '/^==== Log of the failed test/,/^==== End of the log/p' "$work/log" | cut -c 1-500 | sed -n 1,1000p
  sed -n -E '/^\[ERROR\] (Failures|Errors): *$/,/Tests run: /{/Tests run: /!p}' "$work/log" | cut -c 1-500
  awk -F '\t' '$1 == "unexpected" { print "[ERROR] Skipped, but not in .ci/expected-skips: " $2 " " $3 ": " $4 }' "$work/results"
  printf '%s\n' "${notes[@]}" "$@" "In all, this took $SECONDS s."
  grep -a -E '^\[(INFO|ERROR|WARNING)\] Tests run: [1-9][0-9]*, Failures: [0-9]+, Errors: [0-9]+, Skipped: [0-9]+$' "$work/log" || true
  exit "$status"
}
