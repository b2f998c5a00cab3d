# The .deb and .rpm packages. deploy/dist sets the variables and collects the files.
name: ais
arch: ${ARCH}
version: ${VERSION}
release: 1
section: net
priority: optional
maintainer: ais maintainers <maintainers@users.noreply.ais.example>
homepage: https://github.com/ais/ais
license: Apache-2.0
description: |-
  S3-compatible object storage cluster
  One static binary contains the storage server and the command-line client.
  The package starts no service; configure /etc/ais/server.env or /etc/ais/ais.toml first.

contents:
  - {src: ais, dst: /usr/bin/ais}
  - {src: ais.service, dst: /usr/lib/systemd/system/ais.service}
  - {src: ais-server.service, dst: /usr/lib/systemd/system/ais-server.service}
  - {dst: /etc/ais, type: dir, file_info: {mode: 0755}}
  - {src: ais.toml, dst: /etc/ais/ais.toml, type: config|noreplace, file_info: {mode: 0640, group: ais}}
  - {src: server.env, dst: /etc/ais/server.env, type: config|noreplace, file_info: {mode: 0640, group: ais}}
  - {src: man/*.1.gz, dst: /usr/share/man/man1/}
  - {src: completions/ais.bash, dst: /usr/share/bash-completion/completions/ais}
  - {src: completions/ais.fish, dst: /usr/share/fish/vendor_completions.d/ais.fish}
  - {src: completions/_ais, dst: /usr/share/zsh/vendor-completions/_ais, packager: deb}
  - {src: completions/_ais, dst: /usr/share/zsh/site-functions/_ais, packager: rpm}
  - {src: LICENSE, dst: /usr/share/doc/ais/copyright, packager: deb}
  - {src: LICENSE, dst: /usr/share/licenses/ais/LICENSE, type: license, packager: rpm}

scripts:
  preinstall: preinstall.sh
  postinstall: postinstall.sh
  preremove: preremove.sh
  postremove: postremove.sh

deb:
  predepends: [passwd]
rpm:
  buildhost: localhost
overrides:
  deb:
    recommends: [ca-certificates]
  rpm:
    depends: [/usr/sbin/useradd]
