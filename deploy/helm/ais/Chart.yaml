apiVersion: v2
name: ais
description: S3-compatible object storage cluster
type: application
# 'make generate' copies both from cli/VERSION.
version: 0.8.0
appVersion: v0.8.0
kubeVersion: ">=1.25.0-0"
home: https://github.com/ais/ais
