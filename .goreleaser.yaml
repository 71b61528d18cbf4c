# Release archives, Debian packages and checksums: see docs/guide/install.md.
# Every timestamp is the commit's, so that one commit and one Go version give the same bytes.
version: 2
project_name: deliberd

env:
  - CGO_ENABLED=0
  # Flags from the environment would change the bytes.
  - GOFLAGS=-mod=readonly

before:
  hooks:
    - packaging/generate {{ .CommitTimestamp }}

builds:
  - main: ./cmd/deliberd
    # .ci/packages replaces this line.
    targets: [linux_amd64, linux_arm64, darwin_amd64, darwin_arm64, windows_amd64, windows_arm64]
    flags: [-trimpath, -buildvcs=false]
    ldflags:
      - -s -w -buildid=
      - -X github.com/deliberd/deliberd/internal/buildinfo.version={{ .Version }}
      - -X github.com/deliberd/deliberd/internal/buildinfo.commit={{ .FullCommit }}
    mod_timestamp: "{{ .CommitTimestamp }}"

archives:
  - formats: [tar.gz]
    format_overrides:
      - {goos: windows, formats: [zip]}
    builds_info: {owner: root, group: root, mode: 0755, mtime: "{{ .CommitDate }}"}
    files:
      - {src: LICENSE, info: &file {owner: root, group: root, mode: 0644, mtime: "{{ .CommitDate }}"}}
      - {src: "*.md", info: *file}
      - {src: docs/README.md, info: *file}
      - {src: docs/*/*, info: *file}
      - {src: packaging/generated/man/*, dst: man, info: *file}
      - {src: packaging/generated/completions/*, dst: completions, info: *file}

nfpms:
  - formats: [deb]
    file_name_template: "{{ .ConventionalFileName }}"
    maintainer: The deliberd project
    homepage: https://github.com/deliberd/deliberd
    license: Apache-2.0
    section: net
    description: |-
      Byzantine-tolerant decision cluster for agents and people
      AI agents and people propose, argue, vote and decide in one replicated,
      signed log that anyone can verify offline. This package contains the node,
      the command-line client and a systemd unit.
    mtime: "{{ .CommitDate }}"
    umask: 0o022
    dependencies: [passwd]
    recommends: [ca-certificates]
    contents:
      - {src: packaging/debian/deliberd.service, dst: /lib/systemd/system/deliberd.service, file_info: &mode {mode: 0644}}
      - {src: packaging/debian/deliberd.yaml, dst: /etc/deliberd/deliberd.yaml, type: config, file_info: *mode}
      - {src: packaging/generated/man/*, dst: /usr/share/man/man1, file_info: *mode}
      - {src: packaging/generated/completions/deliberd.bash, dst: /usr/share/bash-completion/completions/deliberd, file_info: *mode}
      - {src: packaging/generated/completions/deliberd.zsh, dst: /usr/share/zsh/vendor-completions/_deliberd, file_info: *mode}
      - {src: packaging/generated/completions/deliberd.fish, dst: /usr/share/fish/vendor_completions.d/deliberd.fish, file_info: *mode}
      - {src: LICENSE, dst: /usr/share/doc/deliberd/copyright, file_info: *mode}
      - {src: "*.md", dst: /usr/share/doc/deliberd/, file_info: *mode}
      - {src: docs/README.md, dst: /usr/share/doc/deliberd/docs/README.md, file_info: *mode}
      - {src: docs/*/*, dst: /usr/share/doc/deliberd/docs, file_info: *mode}
    scripts:
      postinstall: packaging/debian/postinst
      preremove: packaging/debian/prerm
      postremove: packaging/debian/postrm

checksum:
  name_template: SHA256SUMS

snapshot:
  # Debian reads -dev as ~dev, so it sorts a snapshot before the next release, and snapshots by their commit time.
  version_template: '0.7.0-dev+git{{ .CommitTimestamp }}.{{ .ShortCommit }}'

changelog:
  disable: true
