# Sourced by the other scripts: functions that list the changes and the test classes of the checkout.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

commit=$(git rev-parse HEAD 2> /dev/null | cut -c 1-12 || true)

# Changes count from the last release. Unlike a branch, it is the same in every clone of a commit.
base=${UITTO_BASE:-$(awk '$1 == "release" { last = $2 } END { print last }' .ci/releases)}

# Prints AGE and PATH for each changed file. The age is 0 for an uncommitted change, 1 for the last commit, and so on.
# Fails if the history does not contain the base.
changes() {
  git merge-base --is-ancestor "$base" HEAD 2> /dev/null || return
  {
    git diff --name-only HEAD
    git ls-files --others --exclude-standard
    git log --first-parent -m --name-only --format=tformat:/ "$base..HEAD"
  } | awk '$0 == "/" { age++; next } NF && !seen[$0]++ { print age + 0 "\t" $0 }'
}

# Prints the Java files that need static analysis: the changed ones, or all if those are unknown or a tool has changed.
files_to_analyze() {
  if changes > /dev/null && git diff --quiet -G 'Xep|(errorprone|nullaway|palantir-java-format)\.version>' "$base" -- pom.xml; then
    changes | awk -F '\t' '/\.java$/ { print $2 }'
  else
    find . -name target -prune -o -name '*.java' -print
  fi
}

# Arguments: a regular expression, and optionally the pattern of the file names.
tests_matching() {
  grep -rlE --include="${2:-*Test.java}" --exclude-dir=target --exclude-dir=resources "$1" -- * || true
}

# Prints CLASS and PATH for each test class that has or inherits a tag. Argument: a regular expression for the tag.
tagged_classes() {
  local tag="@Tag\(($1)\)" parents
  parents=$(tests_matching "$tag" '*.java' | sed 's|.*/||; s|\.java$||' | paste -s -d '|')
  tests_matching "$tag|Test extends ($parents)\b" | grep -v -x -F -f <(tests_matching '^(public )?abstract class') | LC_ALL=C sort |
    awk '{ class = $0; sub(/.*\/java\//, "", class); sub(/\.java$/, "", class); gsub(/\//, ".", class); print class "\t" $0 }'
}

# A class that is long as a whole may inherit thorough tests, which then do not run.
thorough_classes() {
  tagged_classes '"thorough"|Seeds.TAG' | grep -v -F -f <(tests_matching '^@Tag\("long"\)')
}

# Prints the results of Surefire's reports; see reports.awk. The arguments are conditions of find that select the reports.
read_reports() {
  find . -path '*/target/surefire-reports/TEST-*.xml' "$@" -exec awk -f .ci/reports.awk .ci/expected-skips {} +
}
