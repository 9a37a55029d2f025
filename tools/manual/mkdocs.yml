# The manual as a site. `./lockstep docs` builds it in build/site. The pages are the checkout's Markdown files, which
# hooks.py adds, and the navigation comes from docs/README.md.
site_name: Lockstep
site_description: Test distributed protocols in a deterministic simulator, and run the same code on real nodes.
docs_dir: static
site_dir: ../../build/site
strict: true
use_directory_urls: false  # so that links also work without a server
hooks: [hooks.py]
theme:
  name: material
  custom_dir: theme
  font: false  # the theme would fetch its fonts from Google
  features: [navigation.indexes, navigation.top]
extra:
  generator: false
extra_css: [assets/manual.css]
plugins: [search]  # gives the theme its search box; static/assets/search.js answers the queries
markdown_extensions:
  - toc: {permalink: true}
  - sane_lists
  - pymdownx.highlight: {guess_lang: false}
  - pymdownx.superfences
