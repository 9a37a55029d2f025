# shellcheck shell=bash disable=SC2154  # root and system_path come from the script that sources this
# Set-up for the tests that open pages in a browser: Debian's Chromium, Node.js,
# and playwright-core in build/browser. Sourced by tools/test.sh.

readonly playwright_core=1.66.1  # of the npm registry
readonly modules=$root/build/browser

has() { PATH="$system_path:$PATH" command -v "$1" >/dev/null; }

install_playwright() {
  local installed=$modules/node_modules/playwright-core/package.json
  if grep -qsF "\"version\": \"$playwright_core\"" "$installed"; then return; fi
  mkdir -p -- "$modules"
  local npm=(npm install --prefix "$modules" --cache "$modules/cache" --no-save --no-audit --no-fund
    --ignore-scripts "playwright-core@$playwright_core")
  run_step plain "installing playwright-core $playwright_core" npm "${build_env[@]}" "${npm[@]}" ||
    failed "installing playwright-core $playwright_core" npm "${npm[*]@Q}"
}

install_browser() {
  has chromium || has chromium-browser || has google-chrome || install_packages browser
  install_node
  install_playwright
}
