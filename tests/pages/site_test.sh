#!/usr/bin/env bash
# Builds the manual's site, and reads it in Chromium. Exit 77, skipped, where MkDocs or Chromium is missing.
set -euo pipefail
here=$(dirname -- "$0")
# shellcheck source=tests/dashboard/find_browser.sh
source "$here/../dashboard/find_browser.sh"
missing='no MkDocs here'
if ! command -v mkdocs >/dev/null || ! find_browser; then skip "$missing"; fi
address=$(python3 -B "$here/../../tools/docs_command.py" --no-open)
exec node "$here/site_test.js" "$address"
