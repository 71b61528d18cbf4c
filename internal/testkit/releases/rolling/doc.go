// Package rolling tests rolling upgrades with four node processes under load. The nodes go from the latest
// release to the current build one at a time, back to the release, and forwards again. Then the
// cluster switches its state-machine version, and the release restores a backup from before the
// switch. The package has only tests.
//
// They need the build tag e2e. The exchange of snapshots between the builds is a campaign, and the upgrade writes
// more in one:
//
//	DELIBERD_LONG=1 go test -tags e2e -v -timeout 30m .
//
// The release is built from the git history. To save that time, name a directory in DELIBERD_RELEASE_PROGRAMS that
// has its program under the name of its commit, such as 9907120. With neither, as in a source archive, the tests are
// skipped, unless CI is set: then they fail.
//
// BenchmarkOverload uses the same processes to measure the current build or the release under overload.
package rolling
