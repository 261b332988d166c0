# shellcheck shell=bash
# Runs the steps of .ci/run and scripts/check/release-check, and prints the time of each. Source it, then call `step`.

step_files=$(mktemp -d)
touch "$step_files/times" "$step_files/skipped"
background_group=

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
    77) echo "SKIPPED, not checked on this machine: $*" >> "$step_files/skipped" ;;
    124 | 137) echo "$* did not end within $limit" >&2; exit 1 ;;
    *) echo "$* failed with status $status" >&2; exit 1 ;;
  esac
}

# start_background COMMAND...: runs a step, or a function of several, while the script continues. One runs at a time.
start_background() {
  # Job control gives it a process group, so that all its processes can be stopped.
  set -m
  ("$@") > "$step_files/background" 2>&1 < /dev/null &
  background_group=$!
  set +m
}

# finish_background: waits for those steps and prints their output. It ends the script if one has failed.
finish_background() {
  local status=0
  wait "$background_group" || status=$?
  background_group=
  cat "$step_files/background"
  [ "$status" = 0 ] || exit 1
}

# timed NAME COMMAND...
timed() {
  local name=$1 status=0 log wall user system TIMEFORMAT='%0R %0U %0S'
  shift
  echo "== $name"
  log=$(mktemp -p "$step_files")
  # The subshell keeps the CPU time of a background step that ends meanwhile out of this one.
  (time "$@" 2>&3 3>&-) 3>&2 2> "$log" || status=$?
  read -r wall user system < "$log"
  printf '%6d s %6d CPU s  %s\n' "$wall" $((user + system)) "$name" | tee -a "$step_files/times" | sed 's/^/== /'
  return "$status"
}

print_steps() {
  if [ -n "$background_group" ]; then kill -- "-$background_group" 2> /dev/null || true; fi
  echo "== time of each step; some ran at the same time"
  cat "$step_files/times"
  printf '%6d s in all\n' "$SECONDS"
  cat "$step_files/skipped"
  rm -rf "$step_files"
}

trap print_steps EXIT
