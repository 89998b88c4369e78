#!/usr/bin/env bash
# Makes what users of a release stored and what its commands printed: test/released/make.sh BUILD test/released/COMMIT
# BUILD is the main file of that release, built: dist/main.js.
set -euo pipefail

main="$(realpath "$1")"
folder="$(realpath "$2")"
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
mkdir "$work/bin"
printf '#!/bin/sh\nexec node "%s" "$@"\n' "$main" > "$work/bin/etcdsim"
chmod +x "$work/bin/etcdsim"

cp -r "$folder" "$work/project"
cd "$work/project"
rm -rf stored printed
mkdir -p stored/models printed node_modules
package="$(dirname "$main")"
until [[ -f "$package/package.json" ]]; do package="$(dirname "$package")"; done
ln -s "$package" node_modules/etcdsim
cat data.sh commands.sh | while IFS= read -r line; do
  if [[ -z "$line" || "$line" == '#'* ]]; then continue; fi
  PATH="$work/bin:$PATH" bash -c "$line" < /dev/null > /dev/null 2> "$work/messages" ||
    { echo "exit code $?: $line"; tail -n 3 "$work/messages"; }
done
# Pictures, and logs of many megabytes, are for people.
find stored/counterexamples -type f ! -name '*.json' -delete

# The scenarios that it shipped, by name.
node -e '
  const { readdirSync, readFileSync } = require("node:fs");
  const files = readdirSync(process.argv[1], { recursive: true }).filter((file) => file.endsWith(".yaml")).sort();
  const entries = files.map((file) => [file.slice(0, -".yaml".length), readFileSync(`${process.argv[1]}/${file}`, "utf8")]);
  console.log(JSON.stringify(Object.fromEntries(entries)));
' "$package/scenarios" | gzip -n > "$folder/shipped.json.gz"

rm -rf "$folder/stored" "$folder/printed"
mv stored printed "$folder"
