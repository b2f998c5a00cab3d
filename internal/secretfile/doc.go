// Package secretfile reads a secret from a file, as Kubernetes, Docker and systemd provide them.
package secretfile
