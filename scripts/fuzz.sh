#!/usr/bin/env bash
# Fuzzes netcd's parsers with AFL++ (apt install afl++), all named targets at the same time. Exits with status 1 if it
# finds a crash, a hang or excessive allocation, and with status 2 if it cannot run. See tools/Netcd.Fuzz/README.md.
#
#   scripts/fuzz.sh                       fuzz every target for 15 minutes
#   MINUTES=60 scripts/fuzz.sh wal bolt   fuzz two targets for an hour
#   OUT=/tmp/fuzz scripts/fuzz.sh dns     keep the results there instead of in artifacts/fuzz
#
# A run resumes from the inputs that earlier runs left in OUT.
#
# Targets: http2 http1 json protobuf peer wal bolt backup dns jwt x509
set -uo pipefail
shopt -s nullglob
out=$(realpath -m "${OUT:-$(dirname "$0")/../artifacts/fuzz}")
cd "$(dirname "$0")/.." || exit 2
readonly minutes=${MINUTES:-15} built=tools/Netcd.Fuzz/bin/Release/net10.0

usage() {
  sed -n '2,11s/^# \?//p' scripts/fuzz.sh
}

fail() {
  echo "$1" >&2
  exit 2
}

# statistic TARGET NAME
statistic() {
  sed -n "s/^$2 *: //p" "$out/$1/default/fuzzer_stats" 2>/dev/null | grep . || echo 0
}

show_progress() {
  local target
  printf '%-10s %12s %8s %8s %6s   after %d of %d minutes\n' target executions corpus crashes hangs \
    $((SECONDS / 60)) "$minutes"
  for target in "${targets[@]}"; do
    printf '%-10s %12s %8s %8s %6s\n' "$target" "$(statistic "$target" execs_done)" \
      "$(statistic "$target" corpus_count)" "$(statistic "$target" saved_crashes)" "$(statistic "$target" saved_hangs)"
  done
}

# Replays the saved inputs, including those of earlier runs, because some may be fixed or due to a busy machine.
report_findings() {
  local target=$1 file files=("$out/$1"/default/{crashes,hangs}*/id*) found=0
  for file in "${files[@]}"; do
    if ! timeout 60 dotnet "$copy/Netcd.Fuzz.dll" replay "$target" "$file" &>"$work/replay.log"; then
      head -n 8 "$work/replay.log" >&2
      echo "To reproduce: dotnet run --project tools/Netcd.Fuzz -- replay $target '$file'" >&2
      ((++found < 5)) || break
    fi
  done
  ((found == 0)) && echo "$target: no findings (${#files[@]} saved inputs no longer fail)"
}

# shellcheck disable=SC2329 # The EXIT trap calls it.
clean_up() {
  local running
  mapfile -t running < <(jobs -pr)
  ((${#running[@]} == 0)) || kill "${running[@]}"
  wait
  rm -rf "$work"
}

if [[ ${1:-} == -h || ${1:-} == --help ]]; then
  usage
  exit 0
fi
[[ $minutes =~ ^[1-9][0-9]*$ ]] || fail "MINUTES must be a positive whole number, not '$minutes'."
command -v afl-fuzz >/dev/null || fail "afl-fuzz is missing. On Debian, install it with: apt install afl++"

echo "Building and instrumenting"
dotnet build tools/Netcd.Fuzz -v quiet -m:1 -p:RunAnalyzers=false --nologo || fail "The build failed."
mapfile -t known < <(dotnet "$built/Netcd.Fuzz.dll" list)
targets=("$@")
(($# > 0)) || targets=("${known[@]}")
for target in "${targets[@]}"; do
  [[ " ${known[*]} " == *" $target "* ]] || fail "There is no target '$target'. The targets are: ${known[*]}"
done

# The run uses copies, so you can build while it goes on.
work=$(mktemp -d) || exit 2
trap clean_up EXIT
copy=$work/plain
{ cp -r "$built" "$copy" && cp -r "$built" "$work/instrumented" && mkdir -p "$out" &&
  dotnet "$copy/Netcd.Fuzz.dll" instrument "$work/instrumented"; } || fail "Could not instrument the assemblies."

# These settings let AFL++ run .NET programs on a shared machine without changes to the system.
export AFL_SKIP_BIN_CHECK=1 AFL_MAP_SIZE=65536 AFL_SKIP_CPUFREQ=1 AFL_I_DONT_CARE_ABOUT_MISSING_CRASHES=1
export AFL_NO_AFFINITY=1 AFL_NO_UI=1 AFL_AUTORESUME=1 AFL_FAST_CAL=1 AFL_FORKSRV_INIT_TMOUT=600000
export DOTNET_GCHeapHardLimit=0x40000000 DOTNET_EnableDiagnostics=0
ulimit -c 0

declare -A fuzzers
for target in "${targets[@]}"; do
  dotnet "$copy/Netcd.Fuzz.dll" seed "$target" "$work/$target" || fail "Could not generate the seeds of $target."
  dictionary=()
  [[ ! -s $work/$target/dictionary ]] || dictionary=(-x "$work/$target/dictionary")
  # The program limits the CPU time of an input itself. The long timeout here only catches deadlocks.
  afl-fuzz -i "$work/$target/seeds" -o "$out/$target" "${dictionary[@]}" -t 120000 -G 65536 -V $((minutes * 60)) \
    -- dotnet "$work/instrumented/Netcd.Fuzz.dll" fuzz "$target" &>"$out/$target.log" &
  fuzzers[$target]=$!
done

SECONDS=0
echo "Fuzzing ${targets[*]}. The results and logs are in $out."
for ((tick = 1; $(jobs -pr | wc -l) > 0; tick++)); do
  sleep 2
  ((tick % 30 != 0)) || show_progress
done
show_progress

status=0
for target in "${targets[@]}"; do
  if ! wait "${fuzzers[$target]}"; then
    echo "$target: afl-fuzz failed. See $out/$target.log." >&2
    status=2
  elif ! report_findings "$target"; then
    status=$((status == 0 ? 1 : status))
  fi
done
exit "$status"
