apiVersion: v2
name: ais
description: S3-compatible object storage cluster
type: application
version: 0.1.0
kubeVersion: ">=1.25.0-0"
home: https://github.com/ais/ais
