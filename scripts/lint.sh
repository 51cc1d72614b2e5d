#!/usr/bin/env bash
# shellcheck disable=SC2329 # The checks are called through a variable, which ShellCheck cannot follow.
# Checks every file that was added after the release below with the usual tool for its language. Older files are exempt,
# also when they are moved. The build in CI enforces the analyzers and code style for C# and the types of TypeScript.
#
# Needs the git history, Node.js with npm, micromamba and Debian. The tools are installed when a file needs them.
set -uo pipefail
cd "$(dirname "$0")/.." || exit
source scripts/test-tools.sh

readonly baseline=c420cf29 max_columns=120

if ! git cat-file -e "$baseline" 2>/dev/null; then
  echo "Commit $baseline is not in this clone. Run 'git fetch --unshallow' first." >&2
  exit 1
fi

# conda_tool NAME VERSION ARGUMENT ...
conda_tool() {
  install_conda_package "$1" "$2" && "$test_tools/$1-$2/bin/$1" "${@:3}"
}

lint_csharp() {
  local status=0
  if LC_ALL=C.UTF-8 grep -HnE "^.{$((max_columns + 1))}" "$@" | cut -d: -f1,2 | grep . >&2; then
    echo "The lines above are longer than $max_columns columns." >&2
    status=1
  fi
  dotnet format whitespace . --folder --verify-no-changes --include "$@" && return "$status"
}

lint_shell() {
  conda_tool shellcheck 0.11.0 --external-sources "$@"
}

lint_python() {
  local file sources=()
  for file in "$@"; do
    [[ $file == tests/* ]] || sources+=("$file")
  done
  conda_tool ruff 0.16.9 check --no-cache --line-length "$max_columns" --extend-select E501 "$@" &&
    conda_tool ruff 0.16.9 format --no-cache --line-length "$max_columns" --check "$@" &&
    { ((${#sources[@]} == 0)) || conda_tool mypy 2.3.0 --strict --cache-dir /dev/null "${sources[@]}"; }
}

# go vet needs whole packages.
lint_go() {
  local package packages go
  mapfile -t packages < <(dirname "${@/#/./}" | sort -u)
  install_debian_packages && ! gofmt -d "$@" | grep . || return
  for package in "${packages[@]}"; do
    if grep -q etcd/client/v3 "$package"/*.go; then go=go_with_client; else go=debian_go; fi
    "$go" vet "$package" || return
  done
}

lint_javascript() {
  local bin=scripts/lint/node_modules/.bin
  install_npm_packages scripts/lint &&
    "$bin/eslint" --config scripts/lint/eslint.config.mjs --max-warnings 0 "$@" &&
    "$bin/prettier" --no-config --single-quote --print-width "$max_columns" --log-level warn --check "$@"
}

# Renames are followed commit by commit, because a file that was moved and then rewritten is unlike its origin.
declare -A is_old
while IFS= read -r file; do
  is_old[$file]=1
done < <(git ls-tree -r --name-only "$baseline")
while IFS=$'\t' read -r _ from to; do
  [[ -z $from || -z ${is_old[$from]:-} ]] || is_old[$to]=1
done < <(git log --reverse --topo-order --find-renames --diff-filter=R --name-status --format= "$baseline..HEAD")

declare -A files
while IFS= read -r -d '' file; do
  [[ -f $file && -z ${is_old[$file]:-} ]] || continue
  case $file in
    *.cs) language=csharp ;;
    *.sh) language=shell ;;
    *.go) language=go ;;
    *.py) language=python ;;
    *.js | *.mjs | *.ts | *.tsx) language=javascript ;;
    *) if head -n 1 "$file" | grep -qaE '^#!.*\b(ba)?sh\b'; then language=shell; else continue; fi ;;
  esac
  files[$language]+=$file$'\n'
done < <(git diff -z --name-only --find-renames --diff-filter=A "$baseline"; git ls-files -z -o --exclude-standard)

status=0
for language in "${!files[@]}"; do
  mapfile -t list <<<"${files[$language]%$'\n'}"
  echo "Checking ${#list[@]} $language files"
  "lint_$language" "${list[@]}" || status=1
done
exit "$status"
