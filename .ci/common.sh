# Sourced by the scripts that run tests: installs what these use, and defines the steps.
source "$(dirname "${BASH_SOURCE[0]}")/checkout.sh"
source .ci/install.sh

work=$(mktemp -d)
trap 'kill $(jobs -p) 2> /dev/null || true; rm -rf "$work"' EXIT
touch "$work/log" "$work/results"

status=0
notes=()
released_jars=()
unfinished=()
deadline= # In seconds from the start of the script.

# The earlier releases are built while the other programs are installed.
install_build_tools
.ci/releases > "$work/releases" &
releases=$!
install_programs

# Makes the script fail at its end, with this reason.
fail() {
  status=1
  notes+=("[ERROR] $1")
}

# Waits for the earlier releases, and sets released_jars to the options that name them.
await_releases() {
  wait "$releases" || status=$?
  mapfile -t released_jars < "$work/releases"
}

# Prints a Maven command in a form that can be pasted into a shell.
print_maven() {
  echo "\$ NODE_PATH=${NODE_PATH@Q} mvn -B$(printf ' %q' "$@" | sed 's/\\,/,/g')"
}

# Runs Maven until $deadline, if that is set, and prints its output. Sets is_stopped, and writes the second at which
# each class has started to $work/starts.
run_maven() {
  local limit=0 code=0 maven line
  : > "$work/output" > "$work/starts"
  touch "$work/ended"
  is_stopped=true
  [ -z "$deadline" ] || (((limit = deadline - SECONDS) > 0)) || return 0

  # This timeout only passes a signal on to all processes of Maven.
  timeout -k 10 0 mvn -B "$@" > "$work/output" 2>&1 &
  maven=$!
  timeout --foreground "$limit" tail -n +1 -f -s 0.1 --pid="$maven" "$work/output" |
    tee -a "$work/log" >(grep -a --line-buffered -o '\] Running [^ ]*$' |
      while read -r line; do printf '%s\t%s\n' "${line##* }" "$SECONDS"; done > "$work/starts") || code=$?
  # Stopping the nodes of a test makes it fail, so later output and reports do not count.
  touch "$work/ended"
  if ((code == 124)); then
    sleep 0.1 # File times are coarse, and a later report must be newer.
    # The tests get 10 s to stop their nodes and delete their folders.
    kill "$maven" 2> /dev/null || true
    for _ in {1..100}; do
      kill -0 -- "-$maven" 2> /dev/null || break
      sleep 0.1
    done
    kill -KILL -- "-$maven" 2> /dev/null || true
    wait "$maven" 2> /dev/null || true
  else
    is_stopped=false
    wait "$maven" || fail "Maven has failed; see its output above."
  fi
}

# Runs tests, and sets unfinished to the classes that the deadline has cut off. A failed test, an unexpected skip or a
# missing result does not stop the script; finish reports it.
# Arguments: the classes, one on each line or none for all, then the arguments of Maven.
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

  read_reports -newer "$work/started" ! -newer "$work/ended" | tee -a "$work/results" > "$work/new-results"
  for class in $(awk -F '\t' '$1 ~ /^(failed|unexpected)$/ && !seen[$2]++ { print $2 }' "$work/new-results"); do
    fail "To repeat $class:"
    notes+=("$(print_maven "$@" -Dtest="$class" -Dsurefire.failIfNoSpecifiedTests=false)")
  done
  mapfile -t unfinished < <(cut -f 2 "$work/new-results" | sed 's/[$].*//' | grep -v -x -F -f - <(printf %s "$classes"))
  if ! $is_stopped; then
    if [ ! -s "$work/new-results" ]; then
      fail "Maven has reported no test for: mvn ${*:1:3} ..."
    elif ((${#unfinished[@]} > 0)); then
      fail "Maven has reported no test of these classes: ${unfinished[*]}"
    fi
    unfinished=()
  fi
}

# Prints the test classes, the slowest first.
list_classes() {
  awk -F '\t' '$1 !~ /expected$/ { printf "%7.1f s  %-10s %4d tests  %s\n", $3, $1, $4, $2 }' "$work/results" | LC_ALL=C sort -rn
}

# Prints the skipped tests, the logs of the failed tests, the notes, its arguments and the test runner's summaries, and exits.
finish() {
  echo
  awk -F '\t' '$1 == "expected" { print "Skipped as expected: " $2 " " $3 ": " $4 }' "$work/results"
  sed -n '/^==== Log of the failed test/,/^==== End of the log/p' "$work/log" | cut -c 1-500 | sed -n 1,1000p
  sed -n -E '/^\[ERROR\] (Failures|Errors): *$/,/Tests run: /{/Tests run: /!p}' "$work/log" | cut -c 1-500
  awk -F '\t' '$1 == "unexpected" { print "[ERROR] Skipped, but not in .ci/expected-skips: " $2 " " $3 ": " $4 }' "$work/results"
  printf '%s\n' "${notes[@]}" "$@"
  grep -a -E '^\[(INFO|ERROR|WARNING)\] Tests run: [1-9][0-9]*, Failures: [0-9]+, Errors: [0-9]+, Skipped: [0-9]+$' "$work/log" || true
  exit "$status"
}
