# The web site of the manual; docs/site/build builds it. hooks.py selects the pages, and derives the navigation from
# docs/README.md.
site_name: Uitto
docs_dir: assets
site_dir: ../../target/site
use_directory_urls: false
hooks: [hooks.py]

strict: true
validation:
  links: { not_found: warn, anchors: warn, absolute_links: warn, unrecognized_links: warn }
  nav: { omitted_files: ignore }

theme:
  name: material
  font: false
  features: [content.code.copy, navigation.footer, navigation.indexes, search.highlight]
  palette:
    - { media: "(prefers-color-scheme: light)", scheme: default }
    - { media: "(prefers-color-scheme: dark)", scheme: slate }
extra_css: [site.css]

plugins:
  - search:
      separator: '[\s\-,:!=\[\]()"/`]+|\.(?!\d)'

markdown_extensions:
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } } # GitHub's anchors.
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - { name: mermaid, class: mermaid, format: !!python/name:pymdownx.superfences.fence_code_format "" }
