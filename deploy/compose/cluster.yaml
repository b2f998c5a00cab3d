# What 'docker compose run --rm apply' sets up. docs/guides/apply.md describes the keys.
buckets:
  - name: data
    versioning: true
