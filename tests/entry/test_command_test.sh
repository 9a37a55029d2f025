#!/usr/bin/env bash
# Tests which builds and tests ./lockstep test starts, and what it records.
# shellcheck disable=SC2016  # the stubs expand what stands in single quotes
set -uo pipefail

# shellcheck source=tests/entry/stubs.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/stubs.sh"

fresh 'the short tests run in two stages, and name what they leave out'
entry test
is 'exit code' "$code" 0
is 'the order' "$(grep -oE '(core_raft_tests|lockstepctl|-R .*)$' "$calls" | uniq | xargs)" \
  'core_raft_tests -R ^(core[.]raft)$ lockstepctl -R ^(node)$'
has out './lockstep test rest      3 tests'
has out './lockstep test full      2 more tests'
entry test rest
has calls '-R ^(core[.]kv|tidy[.]self_test|lint[.]changed)$'
entry test -E core.kv -j 1
has calls '-R ^(core[.]raft)$ -E core.kv -j 1'
entry test core -R 'kv|node'
has calls '-R ^(core[.]kv)$'
entry test -R
is 'exit code' "$code" 64
for failing in raft node; do
  action ctest "[[ \${*: -1} != *$failing* ]] || exit 8"
  entry test
  is 'exit code' "$code" 8
  lacks out 'leave out'
done
action ctest '[[ $* != *raft* ]] || echo "<testsuite tests=\"0\"/>" >"$5"'
entry test -E core
is 'exit code' "$code" 0
action ctest 'echo "<testsuite tests=\"0\"/>" >"$5"'
entry test -E .
is 'exit code' "$code" 8
has err "no test matches '-E .'"

fresh 'a tier ends with ctest'
action ctest 'echo "Total Test time (real) = 1 sec"; exit 8'
entry test default
is 'exit code' "$code" 8
is 'last line' "$(tail -n 1 "$folder/out")" 'Total Test time (real) = 1 sec'
has calls 'ctest --test-dir build --output-on-failure'
has calls '-R ^(core[.]raft|core[.]kv|tidy[.]self_test|node|lint[.]changed)$'
has calls 'clang-tidy'
lacks calls 'matplotlib'
entry test core tidy.self_test -V
has calls '-R ^(core[.]raft|core[.]kv|tidy[.]self_test)$ -V'
entry test plots
has calls '-R ^(plots)$'
has calls 'matplotlib'
has calls '--no-tests=error'
for beside in '' core quick; do
  entry test ${beside:+"$beside"} core.raf
  is 'exit code' "$code" 8
  has err "no test matches 'core.raf'"
  lacks calls ctest
done
echo earlier >"$folder/own.xml"
entry test core.kv -N --output-junit "$folder/own.xml"
has own.xml earlier
action ctest 'echo "<testsuite/>" >"$5"'
entry test core.kv --output-junit "$folder/own.xml" --test-load 4
has own.xml '<testsuite/>'
has calls '-R ^(core[.]kv)$ --test-load 4'
action ctest 'echo "<testsuite><testcase name=\"node\"><skipped/><system-out>skipped: no room</system-out></testcase>
  </testsuite>" >"$5"; printf "%s\n" "1/1 Test" "100% tests passed" "Total Test time"'
entry test rest
is 'stdout' "$(<"$folder/out")" $'1/1 Test\nskipped node: no room\n100% tests passed\nTotal Test time'
entry test 'a b'
is 'exit code' "$code" 64
has err "no suite is named 'a b'"

fresh 'the packages of all selected tests are installed together'
entry test core.raft
action dpkg-query 'exit 1'
entry test plots lint.changed
is 'exit code' "$code" 0
is 'installations' "$(grep -c '^apt-get .* install ' "$calls")" 1
has calls 'clang-tidy'
has calls 'matplotlib'
entry test plots
lacks calls 'apt-get'

fresh 'a clean lint is recorded, but only of committed files'
mkdir "$repo/tests"
for tool in chromium node npm; do ln -s stub "$stubs/$tool"; done
echo /build/ >"$repo/.gitignore"
git -C "$repo" init -q && git -C "$repo" add . && git -C "$repo" -c user.name=a -c user.email=a@example.org commit -qm first
passes='echo "<testsuite><testcase name=\"lint.all\" time=\"2\"/><testcase name=\"headers.all\" time=\"1\"></testcase>
  </testsuite>" >"$5"'
action ctest "$passes; sed -i 's,></testcase>,><failure/></testcase>,' \"\$5\"; exit 8"
entry test lint
has err 'lint.txt is not updated'
action ctest "$passes; touch left_behind"
entry test lint
has err 'lint.txt is not updated'
rm "$repo/left_behind"
action ctest "$passes"
entry test rest
is 'files in tests' "$(ls "$repo/tests")" ''
for tier in lint full; do
  rm -rf "$repo/tests/records"
  entry test "$tier"
  is 'exit code' "$code" 0
  is 'record' "$(grep -v '^#' "$repo/tests/records/lint.txt")" "commit $(git -C "$repo" rev-parse HEAD)"
done
is 'durations' "$(grep -v '^#' "$repo/tests/records/durations.txt" | xargs)" 'headers.all 1.0 lint.all 2.0'

fresh 'test browser brings what the tests need, and lets none be skipped'
for tool in chromium node npm; do ln -s stub "$stubs/$tool"; done
action ctest 'echo "no skip: $NO_SKIP"'
entry test browser
is 'exit code' "$code" 0
lacks calls 'apt-get'
has calls "npm install --prefix $repo/build/browser"
has calls 'playwright-core@'
has calls '-R ^(dashboard[.]nodes)$'
has out 'no skip: 1'
version=$(sed -n 's/.*playwright-core@//p' "$calls")
mkdir -p "$repo/build/browser/node_modules/playwright-core"
printf '  "version": "%s",\n' "$version" >"$repo/build/browser/node_modules/playwright-core/package.json"
entry test browser
lacks calls 'npm install'
action ctest 'exit 8'
entry test browser
is 'exit code' "$code" 8
action npm 'echo "npm error: no such version"; exit 1'
rm -r "$repo/build/browser"
entry test browser
is 'exit code' "$code" 70
has err 'npm error: no such version'

fresh 'test sanitizers builds twice, runs everything, and fails for a report'
entry test sanitizers
is 'exit code' "$code" 0
has calls "-B $repo/build-asan"
has calls '-fsanitize=address,undefined'
has calls "-B $repo/build-tsan"
has calls '-fsanitize=thread'
is 'runs of ctest' "$(grep -c '^ctest' "$calls")" 6
has out 'sanitizers: nothing found; 1000000 damaged frames'
action ctest 'echo "data race" >"$(sed "s/.*log_path=//" <<<"$TSAN_OPTIONS").77"'
entry test sanitizers
is 'exit code' "$code" 1
has out 'data race'
action ctest 'exit 8'
entry test sanitizers
is 'exit code' "$code" 1
has out 'FINDINGS'

((failures == 0)) || exit 1
printf 'every case of ./lockstep test passed\n'
