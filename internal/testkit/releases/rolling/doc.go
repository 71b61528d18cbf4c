// Package rolling tests rolling upgrades with four node processes under load. The nodes go from a
// release to the current build one at a time, back to the release, and forwards again. Then the
// cluster switches its state-machine version, and the release restores a backup from before the
// switch. The package has only tests.
//
// The upgrade from the latest release runs unless -short is set. The upgrades from 0.4.0
// and 0.3.0, and the exchange of snapshots between the builds, are campaigns:
//
//	DELIBERD_LONG=1 go test -v -timeout 30m .
//
// The releases are built from the git history. To save that time, name a directory in
// DELIBERD_RELEASE_PROGRAMS that has their programs, such as 09c0903 and a946225. With neither, as
// in a source archive, the tests are skipped, unless CI is set: then they fail.
//
// BenchmarkOverload uses the same processes to measure the current build or 7a5c163 under overload.
package rolling
