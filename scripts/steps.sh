# shellcheck shell=bash
# Runs the steps of .ci/run and scripts/release-check, and prints the time of each. Source it, then call `step`.

step_times=()
skipped=()

# step COMMAND...: ends the script if the command fails.
step() {
  timed "$*" "$@" || { echo "$* failed with status $?" >&2; exit 1; }
}

# optional LIMIT COMMAND...: a step that needs what a machine may not have, and then exits with status 77.
optional() {
  local limit=$1 status=0
  shift
  timed "$*" timeout --kill-after=30s "$limit" "$@" || status=$?
  case $status in
    0) ;;
    77) skipped+=("$*") ;;
    124 | 137) echo "$* did not end within $limit" >&2; exit 1 ;;
    *) echo "$* failed with status $status" >&2; exit 1 ;;
  esac
}

# timed NAME COMMAND...
timed() {
  local name=$1 status=0 log wall user system TIMEFORMAT='%0R %0U %0S'
  shift
  echo "== $name"
  log=$(mktemp)
  { time "$@" 2>&3 3>&- || status=$?; } 3>&2 2> "$log"
  read -r wall user system < "$log"
  rm -f "$log"
  step_times+=("$(printf '%6d s %6d CPU s  %s' "$wall" $((user + system)) "$name")")
  echo "== ${step_times[-1]}"
  return "$status"
}

print_steps() {
  local check
  printf '%s\n' "== time of each step" ${step_times[@]+"${step_times[@]}"}
  printf '%6d s in all\n' "$SECONDS"
  for check in ${skipped[@]+"${skipped[@]}"}; do echo "SKIPPED, not checked on this machine: $check"; done
}

trap print_steps EXIT
