# Installs and builds the other programs that the tests use, as far as this machine allows. Tests whose program is missing are skipped.
#
# .ci/run reads this file in the root of its clone, and has defined the temporary folder $work and the function is_full_run.

# Installs packages of conda-forge into a folder, and puts their programs first on PATH. Takes the folder's name, then what
# `micromamba create` takes.
from_conda_forge() {
  command -v micromamba >/dev/null &&
    timeout 120 micromamba create --yes --quiet --root-prefix "$work/mamba" --prefix "$work/$1" \
      --override-channels --channel conda-forge "${@:2}" >/dev/null 2>&1 &&
    PATH="$work/$1/bin:$PATH"
}

# The Go programs. The first build compiles Go's standard library too, so it runs beside the downloads that follow. The tests that
# build these programs find the work done.
if ! go list -C driver/raft -m >/dev/null 2>&1; then
  from_conda_forge go 'go-nocgo>=1.27' || true
fi
{
  for module in driver/raft driver balancer; do
    { timeout 120 go mod download -C "$module" && timeout 400 go build -C "$module" -o "$work/" ./...; } >/dev/null 2>&1 ||
      echo "$module cannot be built"
  done
  timeout 180 go mod download -C driver/server >/dev/null 2>&1 || echo 'the modules of driver/server cannot be downloaded'
  if is_full_run; then
    # etcd itself, for the differential test.
    timeout 900 go build -C driver/server -o "$work/etcd-server" . >/dev/null 2>&1 || echo 'driver/server cannot be built'
    # For the race detector, Go compiles everything again. That fails at once without a C compiler, and the tests then do without.
    timeout 600 go build -C balancer -race ./... >/dev/null 2>&1 || true
  fi
} &
go_builds=$!

mapfile -t missing < <(node --input-type=module --eval "
  import { missingPrograms, OPTIONAL_PROGRAMS } from './scripts/optional-programs.ts';
  for (const { debian, isSlow } of missingPrograms().map((name) => OPTIONAL_PROGRAMS[name])) {
    if (!isSlow || process.env.ETCDSIM_ALL_TESTS) for (const each of debian) console.log(each);
  }
")
if ((${#missing[@]} > 0)) && command -v apt-get >/dev/null && [[ "$(id -u)" == 0 ]]; then
  install=(env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}")
  "${install[@]}" >/dev/null 2>&1 || { apt-get update -qq >/dev/null 2>&1 && "${install[@]}" >/dev/null 2>&1; } ||
    echo "cannot be installed: ${missing[*]}"
fi

if is_full_run; then
  # Debian has neither the servers of Kubernetes, nor PowerShell, into which a test pastes commands.
  if ! command -v kube-apiserver >/dev/null || ! command -v kubelet >/dev/null; then
    from_conda_forge kubernetes --no-deps kubernetes-server kubernetes-client kubernetes-node || echo 'Kubernetes cannot be installed'
  fi
  if ! command -v pwsh >/dev/null; then
    from_conda_forge powershell powershell || echo 'PowerShell cannot be installed'
  fi
  # TensorFlow.js, which trains the neural network, has a lock file of its own.
  timeout 180 npm ci --prefix training >/dev/null 2>&1 || echo 'TensorFlow.js cannot be installed'
fi

wait "$go_builds"
